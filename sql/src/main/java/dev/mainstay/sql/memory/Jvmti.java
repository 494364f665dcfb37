package dev.mainstay.sql.memory;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import org.jspecify.annotations.Nullable;

/// Suspends another thread, and throws an error in it. Java has no API for either, so this class
/// calls the JVM's tool interface, as a debugger does. Any thread, after [#bind].
///
/// JVMTI takes objects as JNI references, which only a native method receives. So
/// [NativeCaller#invoke] is a native method, and its implementation is an upcall to [#forward].
@SuppressWarnings("restricted")
final class Jvmti {
    // Versions, capabilities and indexes into function tables, from jni.h and jvmti.h.
    private static final int JNI_VERSION = 0x00010008;
    private static final int JVMTI_VERSION = 0x30010200;
    private static final long CAN_SIGNAL_THREAD = 1L << 10;
    private static final long CAN_SUSPEND = 1L << 20;
    private static final int GET_ENV = 6;
    private static final int FIND_CLASS = 6;
    private static final int GET_OBJECT_CLASS = 31;
    private static final int GET_STATIC_METHOD_ID = 113;
    private static final int CALL_STATIC_OBJECT_METHOD_A = 116;
    private static final int REGISTER_NATIVES = 215;
    private static final int SUSPEND_THREAD = 4;
    private static final int RESUME_THREAD = 5;
    private static final int STOP_THREAD = 6;
    private static final int ADD_CAPABILITIES = 141;

    private static final FunctionDescriptor FOUR_WORDS =
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

    /// Calls a C function that takes up to four integers or pointers.
    private static final MethodHandle CALL = Linker.nativeLinker().downcallHandle(FOUR_WORDS);

    /// Zero until the first use, so that most JVMs never have a tool attached. Guarded by the
    /// class.
    private static long tool;

    private Jvmti() {}

    /// The thread that calls [#bind]. JNI finds this class through the current thread, because
    /// `FindClass` sees only the JDK's classes in a downcall.
    static final class NativeCaller extends Thread {
        NativeCaller(Runnable work) {
            super(work);
        }

        private static native long invoke(
                long function, long tool, Thread thread, @Nullable Throwable error);
    }

    /// Returns when the thread stands still. False if the thread has ended.
    static boolean suspend(Thread thread) {
        return invoke(SUSPEND_THREAD, thread, null) == 0;
    }

    static void resume(Thread thread) {
        require(invoke(RESUME_THREAD, thread, null));
    }

    /// Makes a suspended thread throw the error when it is resumed.
    static void throwIn(Thread thread, Error error) {
        require(invoke(STOP_THREAD, thread, error));
    }

    private static synchronized int invoke(int index, Thread thread, @Nullable Error error) {
        if (tool == 0) {
            long made = environment(JVMTI_VERSION);
            var wanted = Arena.global().allocateFrom(JAVA_LONG, CAN_SIGNAL_THREAD | CAN_SUSPEND, 0);
            require((int) call(function(made, ADD_CAPABILITIES), made, wanted.address(), 0, 0));
            tool = made;
        }
        return (int) NativeCaller.invoke(function(tool, index).address(), tool, thread, error);
    }

    @SuppressWarnings({"UnusedMethod", "UnusedVariable"})
    private static long forward(
            long jni, long type, long function, long tool, long thread, long error) {
        return call(MemorySegment.ofAddress(function), tool, thread, error, 0);
    }

    /// Gives the native method its implementation. Call it on a [NativeCaller].
    static void bind() {
        long jni = environment(JNI_VERSION);
        var findClass = function(jni, FIND_CLASS);
        var findMethod = function(jni, GET_STATIC_METHOD_ID);
        var callMethod = function(jni, CALL_STATIC_OBJECT_METHOD_A);
        var classOf = function(jni, GET_OBJECT_CLASS);
        var register = function(jni, REGISTER_NATIVES);
        long className = text("java/lang/Thread");
        long methodName = text("currentThread");
        long signature = text("()Ljava/lang/Thread;");
        long entry = nativeMethodEntry();
        // The return of any native method frees this thread's local references. So nothing but
        // `call` may run from here on, and two distinct references prove that `call` frees none.
        long threadClass = call(findClass, jni, className, 0, 0);
        require(call(findClass, jni, className, 0, 0) == threadClass ? -1 : 0);
        long method = call(findMethod, jni, threadClass, methodName, signature);
        long thread = call(callMethod, jni, threadClass, method, 0);
        require((int) call(register, jni, call(classOf, jni, thread, 0, 0), entry, 1));
    }

    /// The address of a `JNINativeMethod`.
    private static long nativeMethodEntry() {
        var shape = FOUR_WORDS.appendArgumentLayouts(JAVA_LONG, JAVA_LONG);
        MethodHandle target;
        try {
            target =
                    MethodHandles.lookup().findStatic(Jvmti.class, "forward", shape.toMethodType());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Jvmti.forward is missing", e);
        }
        long stub = Linker.nativeLinker().upcallStub(target, shape, Arena.global()).address();
        long signature = text("(JJLjava/lang/Thread;Ljava/lang/Throwable;)J");
        return Arena.global().allocateFrom(JAVA_LONG, text("invoke"), signature, stub).address();
    }

    /// The calling thread's `JNIEnv`, or a new `jvmtiEnv`.
    private static long environment(int version) {
        try (var arena = Arena.ofConfined()) {
            var findVms =
                    SymbolLookup.libraryLookup(System.mapLibraryName("jvm"), arena)
                            .findOrThrow("JNI_GetCreatedJavaVMs");
            var result = arena.allocate(JAVA_LONG);
            require(
                    (int)
                            call(
                                    findVms,
                                    result.address(),
                                    1,
                                    arena.allocate(JAVA_INT).address(),
                                    0));
            long vm = result.get(JAVA_LONG, 0);
            require((int) call(function(vm, GET_ENV), vm, result.address(), version, 0));
            return result.get(JAVA_LONG, 0);
        }
    }

    /// Each environment begins with a pointer to its table of functions.
    private static MemorySegment function(long environment, int index) {
        return MemorySegment.ofAddress(word(word(environment) + (long) Long.BYTES * index));
    }

    private static long word(long address) {
        return MemorySegment.ofAddress(address).reinterpret(Long.BYTES).get(JAVA_LONG, 0);
    }

    private static long text(String text) {
        return Arena.global().allocateFrom(text).address();
    }

    private static long call(MemorySegment function, long a, long b, long c, long d) {
        try {
            return (long) CALL.invokeExact(function, a, b, c, d);
        } catch (Throwable e) {
            throw new IllegalStateException("a call into the JVM failed", e);
        }
    }

    private static void require(int status) {
        if (status != 0) {
            throw new IllegalStateException("the JVM answered with status " + status);
        }
    }
}

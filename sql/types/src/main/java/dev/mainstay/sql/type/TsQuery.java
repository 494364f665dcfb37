package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.memory.CheckedByteStream;
import dev.mainstay.sql.memory.NodeHeap;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A tsquery: a tree of operators over lexemes. The empty query has no root, and matches nothing.
///
/// A list of many words is a tree as deep as the list is long. So code that needs no structure
/// walks [#nodes], and nothing here is recursive.
public final class TsQuery {

    public static final TsQuery EMPTY = new TsQuery(null);
    public static final int DISTANCE_MAX = 1 << 14;

    /// A node of the tree.
    public sealed interface Node {}

    /// A lexeme to look for.
    ///
    /// @param utf8 the lexeme
    /// @param weights has the bit `1 << weight` for each weight that matches; 0 accepts all weights
    public record Operand(Bytes utf8, int weights, boolean isPrefix) implements Node {

        public Operand(String lexeme, int weights, boolean isPrefix) {
            this(Bytes.wrap(lexeme.getBytes(StandardCharsets.UTF_8)), weights, isPrefix);
        }

        public String lexeme() {
            return new String(utf8.bytes(), StandardCharsets.UTF_8);
        }

        /// Returns true if a position of a vector has one of the wanted weights.
        public boolean accepts(int position) {
            return weights == 0 || (weights >> TsVector.weight(position) & 1) != 0;
        }

        /// Returns the number by which operands sort, in descending order.
        public int checksum() {
            return LegacyCrc.of(utf8.bytes());
        }
    }

    /// The operator `!`.
    public record Not(Node operand) implements Node {

        /// The operator's number in the binary format.
        public static final int CODE = 1;
    }

    /// An operator with two operands. `distance` is 0 unless the operator is [Operator#PHRASE].
    public record Binary(Operator operator, int distance, Node left, Node right) implements Node {}

    /// The operators `|`, `&` and `<->`, in the order of their precedence.
    public enum Operator {
        OR(3),
        AND(2),
        PHRASE(4);

        private final int code;

        Operator(int code) {
            this.code = code;
        }

        /// Returns the operator's number in the binary format.
        public int code() {
            return code;
        }
    }

    private final @Nullable Node root;

    /// The levels of operators, as [Nesting#TS_QUERY] counts them.
    private final int depth;

    /// Throws 54001 if the tree nests too deeply.
    public TsQuery(@Nullable Node root) {
        this(root, Nesting.TS_QUERY.check(depthOf(root)));
    }

    private TsQuery(@Nullable Node root, int depth) {
        this.root = root;
        this.depth = depth;
    }

    /// Returns a query of any depth, for a reader of storage.
    public static TsQuery unlimited(@Nullable Node root) {
        return new TsQuery(root, depthOf(root));
    }

    /// Joins two queries in constant time. An empty query leaves the other as it is.
    public TsQuery join(Operator operator, int distance, TsQuery right) {
        if (root == null || right.root == null) {
            return root == null ? right : this;
        }
        var node = new Binary(operator, distance, root, right.root);
        int deepest = Math.max(depth + step(node, root), right.depth + step(node, right.root));
        return new TsQuery(node, Nesting.TS_QUERY.check(deepest));
    }

    public TsQuery negated() {
        return root == null ? this : new TsQuery(new Not(root), Nesting.TS_QUERY.check(depth + 1));
    }

    /// Returns 0 if `operand` continues the list of its operator, else 1.
    private static int step(Binary operator, Node operand) {
        return operand instanceof Binary inner
                        && inner.operator == operator.operator
                        && inner.operator != Operator.PHRASE
                ? 0
                : 1;
    }

    private static int depthOf(@Nullable Node root) {
        var depths = new CheckedList<Integer>();
        for (var node : nodes(root).reversed()) {
            depths.add(
                    switch (node) {
                        case Operand _ -> 0;
                        case Not _ -> depths.removeLast() + 1;
                        case Binary binary ->
                                Math.max(
                                        depths.removeLast() + step(binary, binary.right),
                                        depths.removeLast() + step(binary, binary.left));
                    });
        }
        return root == null ? 0 : depths.getFirst();
    }

    public @Nullable Node root() {
        return root;
    }

    /// Lists the nodes in PostgreSQL's order: an operator, its right operand, its left operand.
    public List<Node> nodes() {
        return nodes(root);
    }

    private static List<Node> nodes(@Nullable Node root) {
        var nodes = new CheckedList<Node>();
        var pending = new CheckedList<Node>();
        if (root != null) {
            pending.add(root);
        }
        while (!pending.isEmpty()) {
            var node = pending.removeLast();
            nodes.add(node);
            switch (node) {
                case Operand _ -> {}
                case Not not -> pending.add(not.operand());
                case Binary binary -> pending.addAll(List.of(binary.left(), binary.right()));
            }
        }
        return nodes;
    }

    /// Lists the operands, from the right to the left.
    public List<Operand> operands() {
        var operands = new CheckedList<Operand>();
        for (var node : nodes()) {
            if (node instanceof Operand operand) {
                operands.add(operand);
            }
        }
        return operands;
    }

    /// Returns bytes that sort as PostgreSQL sorts queries, which ignores weights and prefix marks.
    /// No key is a prefix of another. Part of the disk format.
    public byte[] sortKey() {
        var nodes = nodes();
        int textBytes = operands().stream().mapToInt(operand -> operand.utf8().length() + 1).sum();
        NodeHeap.OF_PROCESS.need(textBytes + 5L * nodes.size());
        var key = ByteBuffer.allocate(8 + textBytes + 5 * nodes.size());
        key.putInt(nodes.size()).putInt(textBytes);
        // Each open operator has the number of operands that it still lacks, and then its distance.
        var open = new CheckedList<int[]>();
        for (var node : nodes) {
            switch (node) {
                case Not _ -> {
                    key.put((byte) (4 - Not.CODE));
                    open.add(new int[] {1, 0});
                }
                case Binary binary -> {
                    key.put((byte) (4 - binary.operator().code()));
                    open.add(new int[] {2, binary.distance()});
                }
                case Operand operand -> {
                    key.put((byte) 4).putInt(operand.checksum() ^ Integer.MAX_VALUE);
                    key.put(operand.utf8().bytes()).put((byte) 0);
                    while (!open.isEmpty() && --open.getLast()[0] == 0) {
                        key.putInt(open.removeLast()[1] ^ Integer.MAX_VALUE);
                    }
                }
            }
        }
        return key.array();
    }

    /// Returns the binary wire format.
    public byte[] encode() {
        var nodes = nodes();
        var out = new CheckedByteStream(4 + 8 * nodes.size());
        out.writeBytes(ByteBuffer.allocate(4).putInt(nodes.size()).array());
        for (var node : nodes) {
            switch (node) {
                case Operand(var utf8, int weights, boolean isPrefix) -> {
                    out.writeBytes(new byte[] {1, (byte) weights, (byte) (isPrefix ? 1 : 0)});
                    out.writeBytes(utf8.bytes());
                    out.write(0);
                }
                case Not _ -> out.writeBytes(new byte[] {2, Not.CODE});
                case Binary(var operator, int distance, _, _) -> {
                    out.writeBytes(new byte[] {2, (byte) operator.code()});
                    if (operator == Operator.PHRASE) {
                        out.writeBytes(new byte[] {(byte) (distance >> 8), (byte) distance});
                    }
                }
            }
        }
        return out.toByteArray();
    }

    /// Unlike the operator `=`, this tells weights and prefix marks apart.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TsQuery query && Arrays.equals(encode(), query.encode());
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(encode());
    }
}

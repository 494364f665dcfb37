package dev.mainstay.sql.type.search;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.BinaryTranscoder;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.TextualCodec;
import dev.mainstay.sql.type.TsQuery;
import dev.mainstay.sql.type.TsVector;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The type tsquery, as `'fat':AB & !( 'rat' <-> 'ca':* )`.
public final class TsQueryCodec implements TextualCodec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var query = QueryParser.standard(text, QueryPart::of);
        return query == null ? TsQuery.EMPTY : query.toQuery();
    }

    @Override
    public String format(Object value, Formats formats) {
        var root = ((TsQuery) value).root();
        var out = new StringBuilder();
        // The stack holds nodes and the texts between them, so a query of any depth can be dumped.
        var pending = new CheckedList<Object>(root == null ? List.of() : List.of(root));
        while (!pending.isEmpty()) {
            switch (pending.removeLast()) {
                case TsQuery.Operand operand -> operand(out, operand);
                case TsQuery.Not(var operand) -> {
                    out.append('!');
                    push(pending, operand, operand instanceof TsQuery.Binary);
                }
                case TsQuery.Binary(var operator, int distance, var left, var right) -> {
                    boolean isPhrase = operator == TsQuery.Operator.PHRASE;
                    push(
                            pending,
                            right,
                            isPhrase
                                    ? right instanceof TsQuery.Binary
                                    : bindsLess(right, operator));
                    pending.add(symbol(operator, distance));
                    push(pending, left, bindsLess(left, operator));
                }
                case Object text -> out.append(text);
            }
        }
        return out.toString();
    }

    private static boolean bindsLess(TsQuery.Node node, TsQuery.Operator parent) {
        return node instanceof TsQuery.Binary binary && binary.operator().compareTo(parent) < 0;
    }

    private static void push(List<Object> pending, TsQuery.Node node, boolean hasParentheses) {
        pending.addAll(hasParentheses ? List.of(" )", node, "( ") : List.of(node));
    }

    private static String symbol(TsQuery.Operator operator, int distance) {
        return switch (operator) {
            case OR -> " | ";
            case AND -> " & ";
            case PHRASE -> distance == 1 ? " <-> " : " <" + distance + "> ";
        };
    }

    private static void operand(StringBuilder out, TsQuery.Operand operand) {
        LexemeScanner.quote(out, operand.lexeme());
        if (operand.isPrefix() || operand.weights() != 0) {
            out.append(operand.isPrefix() ? ":*" : ":");
            for (int weight = 3; weight >= 0; weight--) {
                if ((operand.weights() >> weight & 1) != 0) {
                    out.append(TsVector.WEIGHTS.charAt(weight));
                }
            }
        }
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return new TsQuery(read(binary));
    }

    @Override
    public Object load(byte[] stored) {
        return TsQuery.unlimited(read(stored));
    }

    private static TsQuery.@Nullable Node read(byte[] binary) {
        var in = ByteBuffer.wrap(binary);
        // An operator precedes its operands, so the tree is built from the last item to the first.
        var items = new CheckedList<Function<List<TsQuery.Node>, TsQuery.Node>>();
        try {
            for (long count = Integer.toUnsignedLong(in.getInt()); count > 0; count--) {
                items.add(item(in));
            }
        } catch (BufferUnderflowException _) {
            throw StatementErrors.messageTooShort();
        }
        if (in.hasRemaining()) {
            throw BinaryInput.malformed();
        }
        var operands = new CheckedList<TsQuery.Node>();
        for (var item : items.reversed()) {
            operands.add(item.apply(operands));
        }
        if (operands.size() > 1) {
            throw SqlErrors.internal("malformed tsquery: extra nodes");
        }
        return operands.isEmpty() ? null : operands.getFirst();
    }

    /// Reads an item, as a function that takes the item's operands from a stack.
    private static Function<List<TsQuery.Node>, TsQuery.Node> item(ByteBuffer in) {
        int kind = in.get();
        if (kind == 1) {
            var operand = operand(in);
            return _ -> operand;
        }
        if (kind != 2) {
            throw SqlErrors.internal("unrecognized tsquery node type: " + kind);
        }
        int code = in.get();
        if (code == TsQuery.Not.CODE) {
            return stack -> new TsQuery.Not(pop(stack));
        }
        for (var operator : TsQuery.Operator.values()) {
            if (operator.code() == code) {
                int distance = operator == TsQuery.Operator.PHRASE ? in.getShort() : 0;
                return stack -> {
                    var right = pop(stack);
                    return new TsQuery.Binary(operator, distance, pop(stack), right);
                };
            }
        }
        throw SqlErrors.internal("invalid tsquery: unrecognized operator type " + code);
    }

    private static TsQuery.Operand operand(ByteBuffer in) {
        int weights = in.get() & 0xFF;
        boolean isPrefix = in.get() != 0;
        int start = in.position();
        int length = 0;
        while (in.get() != 0) {
            length++;
        }
        if (weights > 0xF) {
            throw SqlErrors.internal("invalid tsquery: invalid weight bitmap");
        }
        if (length > TsVector.LEXEME_BYTES_MAX) {
            throw SqlErrors.internal("invalid tsquery: operand too long");
        }
        var utf8 = new byte[length];
        in.get(start, utf8);
        return new TsQuery.Operand(BinaryInput.text(utf8), weights, isPrefix);
    }

    private static TsQuery.Node pop(List<TsQuery.Node> stack) {
        if (stack.isEmpty()) {
            throw SqlErrors.internal("malformed tsquery: operand not found");
        }
        return stack.removeLast();
    }

    @Override
    public byte[] encode(Object value) {
        return ((TsQuery) value).encode();
    }

    @Override
    public int compare(Object a, Object b) {
        return Arrays.compareUnsigned(((TsQuery) a).sortKey(), ((TsQuery) b).sortKey());
    }

    @Override
    public int hash(Object value) {
        return Arrays.hashCode(((TsQuery) value).sortKey());
    }

    @Override
    public byte[] convertTexts(byte[] binary, UnaryOperator<byte[]> conversion) {
        return BinaryTranscoder.convert(
                binary,
                conversion,
                item -> {
                    boolean isOperand = item.copy(1) == 1;
                    if (isOperand) {
                        item.copy(2);
                        item.convertTerminated();
                    } else if (item.copy(1) == TsQuery.Operator.PHRASE.code()) {
                        item.copy(Short.BYTES);
                    }
                });
    }
}

package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.BlockStep;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses PL/pgSQL's LOOP, WHILE, FOR and FOREACH.
final class BlockLoopParser {

    private static final String LOOP = "loop";

    private final Tokens t;
    private final BlockTokens text;
    private final BlockStepParser steps;
    private final BlockParser blocks;

    BlockLoopParser(BlockTokens text, BlockStepParser steps, BlockParser blocks) {
        this.t = text.t;
        this.text = text;
        this.steps = steps;
        this.blocks = blocks;
    }

    boolean isLoop() {
        return t.is(FOR)
                || (text.isWord(LOOP) && !text.isAssignment())
                || (text.isWord("while") && !text.isAssignment())
                || text.isWord("foreach");
    }

    BlockStep read(@Nullable String label) {
        int line = text.line();
        if (text.isWord(LOOP)) {
            return new BlockStep.Loop(label, null, body(label), line);
        }
        if (text.acceptWord("while")) {
            var condition = text.untilWord(LOOP);
            return new BlockStep.Loop(label, condition, body(label), line);
        }
        return text.acceptWord("foreach") ? elements(label, line) : each(label, line);
    }

    private List<BlockStep> body(@Nullable String label) {
        text.expectWord(LOOP);
        t.enter();
        var body = steps.list();
        t.leave();
        t.expect(END);
        text.expectWord(LOOP);
        blocks.endLabel(label);
        return body;
    }

    private BlockStep elements(@Nullable String label, int line) {
        var targets = text.targets();
        int slice = text.acceptWord("slice") ? TypeNameParser.integer(t) : 0;
        t.expect(IN);
        t.expect(ARRAY);
        var array = text.untilWord(LOOP);
        return new BlockStep.ForEach(label, targets, slice, array, body(label), line);
    }

    private BlockStep each(@Nullable String label, int line) {
        t.expect(FOR);
        var targets = text.targets();
        t.expect(IN);
        if (t.accept(EXECUTE)) {
            var dynamic = steps.dynamic(LOOP);
            return new BlockStep.ForQuery(label, targets, null, dynamic, body(label), line);
        }
        if (!text.comesBefore(DOT_DOT, LOOP)) {
            boolean isQuery =
                    t.is(SELECT)
                            || t.is(WITH)
                            || t.is(VALUES)
                            || t.is(INSERT)
                            || t.is(UPDATE)
                            || t.is(DELETE)
                            || t.is(MERGE, INTO)
                            || t.is(TABLE)
                            || t.is(LPAREN)
                            // These two words can also name a cursor.
                            || ((t.is(EXPLAIN) || t.is(SHOW)) && !LOOP.equals(t.value(1)));
            if (!isQuery) {
                var cursor = text.name();
                var arguments = new BlockCursorParser(text, steps).arguments();
                return new BlockStep.ForCursor(
                        label, targets, cursor, arguments, body(label), line);
            }
            var query = text.untilWord(LOOP);
            return new BlockStep.ForQuery(label, targets, query, null, body(label), line);
        }
        boolean isReverse = text.acceptWord("reverse");
        var from = text.until(DOT_DOT);
        t.expect(DOT_DOT);
        var to = text.untilWord("by", LOOP);
        var step = text.acceptWord("by") ? text.untilWord(LOOP) : null;
        return new BlockStep.ForInteger(
                label, targets.getFirst(), isReverse, from, to, step, body(label), line);
    }
}

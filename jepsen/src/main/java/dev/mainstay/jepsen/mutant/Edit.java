package dev.mainstay.jepsen.mutant;

/// One replacement that a mutant makes in a source file.
///
/// @param file the path relative to the checkout
/// @param before whole lines of the product's source
/// @param after the whole lines that replace them
public record Edit(String file, String before, String after) {

    /// Returns the edited source. The text to replace must occur exactly once.
    String applyTo(String source) throws CannotPlantException {
        int at = find(source, 0);
        if (at < 0) {
            throw new CannotPlantException(file + " no longer contains:\n" + before);
        }
        if (find(source, at + 1) >= 0) {
            throw new CannotPlantException(file + " contains more than once:\n" + before);
        }
        return source.substring(0, at) + after + source.substring(at + before.length());
    }

    /// Returns the next offset at which the text occurs at the start of a line, or -1.
    private int find(String source, int from) {
        int at = source.indexOf(before, from);
        while (at > 0 && source.charAt(at - 1) != '\n') {
            at = source.indexOf(before, at + 1);
        }
        return at;
    }
}

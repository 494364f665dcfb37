package dev.mainstay.jepsen.mutant;

/// Thrown if a mutant cannot be applied to the current sources. The message explains why.
public final class CannotPlantException extends Exception {

    private static final long serialVersionUID = 1;

    CannotPlantException(String message) {
        super(message);
    }
}

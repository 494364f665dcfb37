package dev.mainstay.sql.index;

/// A fixed pseudo-random rotation, which keeps lengths and angles. It spreads the few large
/// elements that many embeddings have over all dimensions, so that a coarse scale suits every
/// element. Part of the disk format.
final class VectorRotation {

    private static final int ROUNDS = 4;

    private VectorRotation() {}

    /// Rotates in place. A Walsh-Hadamard transform needs a power of two, so the rounds take turns
    /// between the first and the last elements.
    static void apply(double[] elements) {
        int size = Integer.highestOneBit(elements.length);
        double scale = 1 / Math.sqrt(size);
        long random = 1;
        for (int round = 0; round < ROUNDS; round++) {
            int from = round % 2 == 0 ? 0 : elements.length - size;
            for (int i = from; i < from + size; i++) {
                random = random * 6_364_136_223_846_793_005L + 1_442_695_040_888_963_407L;
                elements[i] *= random < 0 ? -scale : scale;
            }
            hadamard(elements, from, size);
        }
    }

    private static void hadamard(double[] elements, int from, int size) {
        for (int half = 1; half < size; half *= 2) {
            for (int block = from; block < from + size; block += 2 * half) {
                for (int i = block; i < block + half; i++) {
                    double sum = elements[i] + elements[i + half];
                    elements[i + half] = elements[i] - elements[i + half];
                    elements[i] = sum;
                }
            }
        }
    }
}

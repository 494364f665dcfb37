package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.Collectors;

/// The type `cube`. Its binary form is the number of dimensions and both corners. A point has the
/// number's highest bit set, and one corner.
final class CubeCodec implements Codec {

    private static final int POINT_BIT = Integer.MIN_VALUE;

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return CubeParser.parse(text);
    }

    @Override
    public String format(Object value, Formats formats) {
        var cube = (Cube) value;
        var first = corner(cube.first(), formats);
        return cube.isPoint() ? first : first + "," + corner(cube.second(), formats);
    }

    private static String corner(double[] coordinates, Formats formats) {
        var floats = Types.get(Oids.FLOAT8).codec();
        return Arrays.stream(coordinates)
                .mapToObj(one -> floats.format(one, formats))
                .collect(Collectors.joining(", ", "(", ")"));
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        int header = binary.length < Integer.BYTES ? 0 : ByteBuffer.wrap(binary).getInt();
        int dimensions = header & ~POINT_BIT;
        if (dimensions > Cube.DIMENSIONS_MAX) {
            throw SqlErrors.limitExceeded("cube dimension is too large");
        }
        boolean isPoint = header != dimensions;
        var numbers =
                BinaryInput.fixed(binary, size(dimensions, isPoint))
                        .position(Integer.BYTES)
                        .asDoubleBuffer();
        var first = new double[dimensions];
        var second = isPoint ? first : new double[dimensions];
        numbers.get(first).get(isPoint ? 0 : dimensions, second);
        return new Cube(first, second);
    }

    @Override
    public byte[] encode(Object value) {
        var cube = (Cube) value;
        boolean isPoint = cube.isPoint();
        var binary = ByteBuffer.allocate(size(cube.dimensions(), isPoint));
        var numbers =
                binary.putInt(cube.dimensions() | (isPoint ? POINT_BIT : 0))
                        .asDoubleBuffer()
                        .put(cube.first());
        if (!isPoint) {
            numbers.put(cube.second());
        }
        return binary.array();
    }

    private static int size(int dimensions, boolean isPoint) {
        return Integer.BYTES + Double.BYTES * dimensions * (isPoint ? 1 : 2);
    }

    @Override
    public int compare(Object a, Object b) {
        return ((Cube) a).compareTo((Cube) b);
    }
}

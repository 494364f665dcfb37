package dev.mainstay.server.security.hba;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Arrays;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The address field of a `pg_hba.conf` rule.
///
/// @param written `all`, `samehost`, `samenet`, an IP address, or a host name; a name that begins
///   with a dot is a suffix
/// @param address null for keywords and host names
public record HbaAddress(String written, @Nullable InetAddress address, byte[] mask) {

    private static final byte[] NO_MASK = {};

    static HbaAddress named(String word) {
        return new HbaAddress(word, null, NO_MASK);
    }

    /// Parses a CIDR prefix; returns null if it is invalid.
    static @Nullable HbaAddress of(String written, InetAddress address, String prefix) {
        int most = address.getAddress().length * 8;
        if (!prefix.matches("[0-9]{1,3}") || Integer.parseInt(prefix) > most) {
            return null;
        }
        return new HbaAddress(written, address, mask(Integer.parseInt(prefix), most / 8));
    }

    private static byte[] mask(int prefix, int length) {
        var mask = new byte[length];
        for (int bit = 0; bit < prefix; bit++) {
            mask[bit / 8] |= (byte) (0x80 >> (bit % 8));
        }
        return mask;
    }

    boolean contains(InetAddress client) {
        if (address != null) {
            return isSame(address.getAddress(), client.getAddress(), mask);
        }
        try {
            return switch (written) {
                case "samehost" -> NetworkInterface.getByInetAddress(client) != null;
                case "samenet" -> isOnLocalSubnet(client);
                case "all" -> true;
                default -> matchesHostName(client);
            };
        } catch (SocketException e) {
            return false;
        }
    }

    /// Returns whether the client's address resolves to this name, and back. May block on DNS.
    private boolean matchesHostName(InetAddress client) {
        var name = client.getHostName();
        return written.startsWith(".")
                ? name.regionMatches(
                        true, name.length() - written.length(), written, 0, written.length())
                : name.equalsIgnoreCase(written);
    }

    private static boolean isSame(byte[] one, byte[] other, byte[] mask) {
        if (one.length != other.length) {
            return false;
        }
        for (int i = 0; i < one.length; i++) {
            if ((one[i] & mask[i]) != (other[i] & mask[i])) {
                return false;
            }
        }
        return true;
    }

    private static boolean isOnLocalSubnet(InetAddress client) throws SocketException {
        return NetworkInterface.networkInterfaces()
                .flatMap(own -> own.getInterfaceAddresses().stream())
                .anyMatch(own -> {
                    var address = own.getAddress().getAddress();
                    return isSame(
                            address,
                            client.getAddress(),
                            mask(own.getNetworkPrefixLength(), address.length));
                });
    }

    /// Returns the mask as `pg_hba_file_rules` shows it; null for keywords and host names.
    public @Nullable String netmask() {
        if (address == null) {
            return null;
        }
        return mask.length == 4 ? dotted() : grouped();
    }

    private String dotted() {
        var text = new StringJoiner(".");
        for (byte part : mask) {
            text.add(Integer.toString(part & 0xFF));
        }
        return text.toString();
    }

    /// Formats an IPv6 mask, without its trailing zeros.
    private String grouped() {
        int groups = 8;
        while (groups > 0 && mask[2 * groups - 1] == 0 && mask[2 * groups - 2] == 0) {
            groups--;
        }
        var text = new StringJoiner(":");
        for (int i = 0; i < groups; i++) {
            text.add(Integer.toHexString((mask[2 * i] & 0xFF) << 8 | (mask[2 * i + 1] & 0xFF)));
        }
        return switch (groups) {
            case 8 -> text.toString();
            case 7 -> text + ":0";
            default -> text + "::";
        };
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HbaAddress network
                && written.equals(network.written)
                && Arrays.equals(mask, network.mask);
    }

    @Override
    public int hashCode() {
        return written.hashCode() * 31 + Arrays.hashCode(mask);
    }
}

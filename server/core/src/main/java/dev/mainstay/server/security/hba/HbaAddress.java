package dev.mainstay.server.security.hba;

import com.google.common.net.InetAddresses;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The address field of a `pg_hba.conf` rule.
public sealed interface HbaAddress {

    /// Returns whether the field covers a client. A host name may block on DNS.
    ///
    /// @throws SocketException if this machine's own addresses cannot be listed
    boolean contains(InetAddress client) throws SocketException;

    /// Returns the address as `pg_hba_file_rules` shows it.
    String written();

    /// Returns the mask as `pg_hba_file_rules` shows it; null for keywords and host names.
    default @Nullable String netmask() {
        return null;
    }

    enum Keyword implements HbaAddress {
        ALL,
        SAMEHOST,
        SAMENET;

        @Override
        public boolean contains(InetAddress client) throws SocketException {
            return switch (this) {
                case ALL -> true;
                case SAMEHOST -> NetworkInterface.getByInetAddress(client) != null;
                case SAMENET ->
                        NetworkInterface.networkInterfaces()
                                .flatMap(own -> own.getInterfaceAddresses().stream())
                                .map(own ->
                                        Network.of(own.getAddress(), own.getNetworkPrefixLength()))
                                .anyMatch(own -> own.contains(client));
            };
        }

        @Override
        public String written() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// A host name, or a suffix of names if it begins with a dot.
    record HostName(String written) implements HbaAddress {

        @Override
        public boolean contains(InetAddress client) {
            // The JDK answers with the address unless it resolves to a name, and the name back.
            var name = client.getHostName();
            int from = written.startsWith(".") ? name.length() - written.length() : 0;
            return !name.equals(client.getHostAddress())
                    && from >= 0
                    && name.substring(from).equalsIgnoreCase(written);
        }
    }

    /// A range of addresses of one family. As in PostgreSQL, no client of IPv4 is in a range of
    /// IPv6, not even in one of IPv4-mapped addresses.
    record Network(InetAddress address, InetAddress mask) implements HbaAddress {

        static Network of(InetAddress address, int prefix) {
            var mask = new byte[address.getAddress().length];
            for (int bit = 0; bit < prefix; bit++) {
                mask[bit / 8] |= (byte) (0x80 >> (bit % 8));
            }
            return new Network(address, toAddress(mask));
        }

        /// Parses an IP address as the C library does, for which `10.1` is 10.0.0.1 and `010` is 8.
        /// Returns null for a host name. Never uses DNS.
        static @Nullable InetAddress parse(String text) {
            try {
                if (!text.matches("[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(%.+)?")) {
                    return Inet4Address.ofPosixLiteral(text);
                }
                // PostgreSQL ignores the zone.
                var address = Inet6Address.ofLiteral(text.replaceFirst("%.*", ""));
                if (address instanceof Inet6Address) {
                    return address;
                }
                var mapped = new byte[16];
                mapped[10] = (byte) 0xFF;
                mapped[11] = (byte) 0xFF;
                System.arraycopy(address.getAddress(), 0, mapped, 12, 4);
                return toAddress(mapped);
            } catch (IllegalArgumentException _) {
                return null;
            }
        }

        private static InetAddress toAddress(byte[] bytes) {
            try {
                return bytes.length == 4
                        ? InetAddress.getByAddress(bytes)
                        : Inet6Address.getByAddress(null, bytes, -1);
            } catch (UnknownHostException e) {
                throw new AssertionError("an address of " + bytes.length + " bytes", e);
            }
        }

        @Override
        public boolean contains(InetAddress client) {
            var own = address.getAddress();
            var other = client.getAddress();
            var bits = mask.getAddress();
            if (own.length != other.length) {
                return false;
            }
            for (int i = 0; i < own.length; i++) {
                if ((own[i] & bits[i]) != (other[i] & bits[i])) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public String written() {
            return InetAddresses.toAddrString(address);
        }

        @Override
        public String netmask() {
            return InetAddresses.toAddrString(mask);
        }
    }
}

using System.Text;

namespace Akka.Smr.Coordination.Etcd.Server;

/// <summary>
/// Decodes an HTTP/2 authority without its scheme. For maintenance calls, etcd's Go client before 3.5 sends the endpoint's whole URL.
/// Kestrel rejects that before any middleware runs, so the decoding of the header is the only place to correct it.
/// </summary>
internal sealed class AuthorityEncoding : Encoding
{
    private static readonly AuthorityEncoding Instance = new();

    /// <summary>Returns the encoding of a request header; null for Kestrel's default.</summary>
    public static Encoding? For(string header) => header == ":authority" ? Instance : null;

    public override int GetCharCount(byte[] bytes, int index, int count) => HostOf(bytes.AsSpan(index, count)).Length;

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex) =>
        Latin1.GetChars(HostOf(bytes.AsSpan(byteIndex, byteCount)), chars.AsSpan(charIndex));

    public override int GetMaxCharCount(int byteCount) => byteCount;

    public override int GetByteCount(char[] chars, int index, int count) => count;

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        Latin1.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    public override int GetMaxByteCount(int charCount) => charCount;

    private static ReadOnlySpan<byte> HostOf(ReadOnlySpan<byte> authority) =>
        authority.IndexOf("://"u8) is >= 0 and var at ? authority[(at + 3)..].TrimEnd((byte)'/') : authority;
}

using System.Globalization;
using System.Text;
using Akka.Smr.Ledger.Verification.Trees;

namespace Akka.Smr.Ledger.Verification.Formats;

/// <summary>Parses the fields of a text format. Each value has one valid spelling. Errors never quote input, which may be a key.</summary>
/// <param name="subject">The format's name in errors.</param>
/// <param name="maxBytes">The maximum size of a text.</param>
internal sealed class TextFormat(string subject, int maxBytes)
{
    public const int MaxNameLength = 200;

    public static UTF8Encoding Utf8 { get; } = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public int MaxBytes => maxBytes;

    public LedgerVerificationException Error(string problem) => new(LedgerFailure.Malformed, $"The {subject} is malformed: {problem}.");

    public string Bounded(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        try
        {
            return Utf8.GetByteCount(text) <= maxBytes ? text : throw TooLarge();
        }
        catch (EncoderFallbackException)
        {
            throw Error("it is not valid Unicode");
        }
    }

    public string Decode(ReadOnlySpan<byte> bytes) => bytes.Length > maxBytes ? throw TooLarge()
        : System.Text.Unicode.Utf8.IsValid(bytes) ? Utf8.GetString(bytes)
        : throw Error("it is not valid UTF-8");

    public string ReadFile(string file)
    {
        using var stream = File.OpenRead(file);
        var buffer = new byte[maxBytes + 1];
        return Decode(buffer.AsSpan(0, stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false))).TrimStart('\uFEFF');
    }

    public long Number(string text, string field) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && text == $"{number}"
            ? number
            : throw Error($"{field} must be a decimal number below 2^63, without a sign or leading zeros");

    public byte[] Base64(string text, string field)
    {
        var bytes = new byte[text.Length / 4 * 3];
        return Convert.TryFromBase64String(text, bytes, out var length) && Convert.ToBase64String(bytes, 0, length) == text
            ? bytes[..length]
            : throw Error($"{field} must be in standard base64");
    }

    public byte[] Hash(string text, string field) =>
        Base64(text, field) is { Length: Merkle.HashBytes } hash ? hash : throw Error($"{field} must have {Merkle.HashBytes} bytes");

    public string Name(string text, string field) =>
        text is { Length: > 0 and <= MaxNameLength } && text.All(static one => one is > ' ' and <= '~' and not '+')
            ? text
            : throw Error($"{field} must be 1 to {MaxNameLength} printable ASCII characters, without spaces or '+'");

    private LedgerVerificationException TooLarge() => Error($"it has more than {maxBytes} bytes");
}

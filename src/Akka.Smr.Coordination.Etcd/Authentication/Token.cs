using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>The token that a login returns, as the text <c>name.expiry.proof</c>.</summary>
/// <param name="User">The user's name.</param>
/// <param name="Expiry">The time until which all nodes accept it, in Unix seconds.</param>
internal sealed record Token(string User, long Expiry)
{
    /// <summary>Shows that the issuer has seen the password.</summary>
    public byte[] Proof { get; init; } = [];

    public string Text => $"{Claim}.{Base64Url.EncodeToString(Proof)}";

    private string Claim =>
        string.Create(CultureInfo.InvariantCulture, $"{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(User))}.{Expiry}");

    /// <summary>Returns null unless the text is the only spelling of a token. The proof is not checked.</summary>
    public static Token? Parse(string text)
    {
        if (text.Split('.') is not [var name, var time, var signed] || Decode(name) is not { } user
            || Decode(signed) is not { Length: HMACSHA256.HashSizeInBytes } proof
            || !long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var expiry))
            return null;
        var token = new Token(Encoding.UTF8.GetString(user), expiry) { Proof = proof };
        return token.Text == text ? token : null;
    }

    /// <summary>Signs the name and the expiry.</summary>
    public byte[] Signature(ReadOnlySpan<byte> key) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(Claim));

    private static byte[]? Decode(string text)
    {
        var bytes = new byte[text.Length];
        return Base64Url.DecodeFromChars(text, bytes, out _, out var length) == OperationStatus.Done ? bytes[..length] : null;
    }
}

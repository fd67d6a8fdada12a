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
        if (text.Split('.') is not [var name, var time, var proof] || !Base64Url.IsValid(name)
            || !Base64Url.IsValid(proof, out var length) || length != HMACSHA256.HashSizeInBytes
            || !long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var expiry))
            return null;
        var user = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(name));
        var token = new Token(user, expiry) { Proof = Base64Url.DecodeFromChars(proof) };
        return token.Text == text ? token : null;
    }

    /// <summary>Signs the name and the expiry.</summary>
    public byte[] Signature(ReadOnlySpan<byte> key) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(Claim));
}

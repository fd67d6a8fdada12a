using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard.Access;

/// <summary>Endpoint metadata: the tokens that open a route.</summary>
internal sealed class BearerTokens
{
    /// <summary>The challenge of a response with status 401, which makes a browser ask for the token.</summary>
    public const string Challenge = "Basic realm=\"Akka.Smr: enter the token as the password\"";

    private const int MinLength = 16;
    private const int NameBytes = 4;

    private static readonly object Accepted = new();

    // Hashes have equal lengths, so the time of a comparison reveals nothing about a token.
    private readonly byte[][] _hashes;

    public BearerTokens(IEnumerable<string?> tokens)
    {
        // A token that was read from a file usually ends with a line break.
        var given = tokens.Select(static token => token?.Trim() ?? "").Where(static token => token.Length > 0).ToList();
        if (given.Find(static token => token.Length < MinLength || token.AsSpan().ContainsAnyExceptInRange('!', '~')) is { } invalid)
            throw new ArgumentException(
                $"A token must have at least {MinLength} visible ASCII characters and no others, but one has {invalid.Length} characters"
                + $"{(invalid.Length < MinLength ? "" : ", including others")}. Generate one with: openssl rand -hex 32",
                nameof(tokens));
        _hashes = [.. given.Select(Hash)];
    }

    public bool IsEmpty => _hashes.Length == 0;

    /// <summary>Returns the start of the SHA-256 hash of the token that <see cref="Find"/> has accepted for a request, if any.</summary>
    public static string? AcceptedIn(HttpContext http) => http.Items[Accepted] as string;

    /// <summary>Returns how a request presents an accepted token.</summary>
    public TokenProof Find(HttpRequest request)
    {
        if (!AuthenticationHeaderValue.TryParse(request.Headers.Authorization, out var header) || header.Parameter is not { } value)
            return TokenProof.None;
        if (header.Scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase))
            return Accepts(request, value) ? TokenProof.Bearer : TokenProof.None;

        var decoded = new byte[value.Length];
        return header.Scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase)
            && Convert.TryFromBase64String(value, decoded, out var length)
            && Encoding.UTF8.GetString(decoded, 0, length).Split(':', 2) is [_, var password] && Accepts(request, password)
            ? TokenProof.Password
            : TokenProof.None;
    }

    private static byte[] Hash(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    private bool Accepts(HttpRequest request, string token)
    {
        var hash = Hash(token);
        if (!Array.Exists(_hashes, accepted => CryptographicOperations.FixedTimeEquals(accepted, hash)))
            return false;
        request.HttpContext.Items[Accepted] = Convert.ToHexStringLower(hash, 0, NameBytes);
        return true;
    }
}

/// <summary>The ways in which a request can present a token.</summary>
internal enum TokenProof
{
    /// <summary>The request has no accepted token.</summary>
    None,

    /// <summary>As a bearer token, which a browser never adds by itself.</summary>
    Bearer,

    /// <summary>As a password, which a browser also adds to requests that another site has forged.</summary>
    Password,
}

/// <summary>Endpoint metadata: the route is guarded by <see cref="AccessFilter"/>.</summary>
internal sealed class OperatorRoute;

/// <summary>Endpoint metadata: anonymous clients are operators.</summary>
internal sealed class AnonymousFullAccess;

/// <summary>Endpoint metadata: the tokens that show only the status.</summary>
internal sealed record ReadOnlyTokens(BearerTokens Tokens);

/// <summary>Endpoint metadata: every client sees only the status.</summary>
internal sealed class ReadOnlyAccess;

using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Akka.Shared.Listeners;
using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Etcd.Settings;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>
/// Logs users in, and finds out which user makes a call. A user in the settings is trusted, and its token is signed with a key from its
/// password. For any other client, the store decides at each request whether the user and its password are still current.
/// </summary>
/// <param name="settings">The node's settings.</param>
/// <param name="readUser">Reads a stored user by name.</param>
/// <param name="now">The clock.</param>
internal sealed class Users(EtcdSettings settings, Func<string, CancellationToken, Task<AccessStatus>> readUser, Func<DateTimeOffset> now)
    : IDisposable
{
    private const int KeyIterations = 100_000;

    private static readonly Principal Anonymous = new();
    private static readonly Principal WithInvalidToken = new() { HasInvalidToken = true };

    // The keys that sign the tokens of the users in the settings. Their derivation slows guessing from a captured token.
    private readonly Dictionary<string, byte[]> _keys =
        settings.Users.ToDictionary(static user => user.Key, static user => KeyOf(user.Key, user.Value), StringComparer.Ordinal);

    // A wrong password costs one hash, as it does for a stored user.
    private readonly Passwords _configured = new(settings, static () => Task.Run(static () => KeyOf("", "")), now);
    private readonly TokenLifetimes _lifetimes = new(settings.TokenTimeToLive, now);

    // An outdated entry does no harm, because the store compares the password's id.
    private readonly ConcurrentDictionary<string, StoredPassword> _known = new(StringComparer.Ordinal);
    private volatile bool _wasEnabled;

    /// <summary>True if the settings have users. This node then requires authentication, whatever the store says.</summary>
    public bool AreConfigured => settings.Users.Count > 0;

    public StoredPasswords Passwords { get; } = new();

    /// <summary>Issues a token. Throws <see cref="RpcException"/> if the name or password is wrong.</summary>
    public async Task<string> Authenticate(string name, string password, string address, CancellationToken cancellationToken)
    {
        if (AreConfigured && name.Length == 0)
            throw new RpcException(EtcdError.UserEmpty);
        var token = _lifetimes.Start(name);
        if (_keys.TryGetValue(name, out var key)
            && await _configured.IsCorrect(name, password, address, cancellationToken).ConfigureAwait(false))
            return (token with { Proof = token.Signature(key) }).Text;
        var stored = await Read(name, cancellationToken).ConfigureAwait(false);

        // On "not enabled", clients that have credentials continue without a token.
        if (!stored.Enabled && !AreConfigured)
            throw new RpcException(EtcdError.AuthenticationNotEnabled);

        // One hash is computed for a name in the settings, a stored name and an unknown name alike.
        var hash = stored.Enabled ? stored.User?.Password : null;
        var proved = key is null || hash is not null
            ? await Passwords.Prove(token, password, hash, cancellationToken).ConfigureAwait(false)
            : null;
        return proved?.Text ?? throw new RpcException(EtcdError.AuthenticationFailed);
    }

    /// <summary>Returns true if the settings have users, or the store has enabled authentication.</summary>
    public async ValueTask<bool> AreRequired(CancellationToken cancellationToken) =>
        AreConfigured || _wasEnabled || (await Read("", cancellationToken).ConfigureAwait(false)).Enabled;

    /// <summary>Returns the principal of a call; null for a user in the settings. A token has precedence over a certificate.</summary>
    /// <param name="credentials">The call's credentials.</param>
    /// <param name="needsUser">True to require authentication, whatever the store says.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async ValueTask<Principal?> Identify(Credentials credentials, bool needsUser, CancellationToken cancellationToken)
    {
        var principal = credentials switch
        {
            { Token: { Length: > 0 } text } => await PrincipalOf(text, credentials.MayBeExpired, cancellationToken).ConfigureAwait(false),
            { CommonName: { Length: > 0 } name } => new Principal { User = name },
            _ => Anonymous,
        };
        if (principal is null || !(AreConfigured || needsUser))
            return principal;

        // A member of version 1.2.0 ignores principals. No such member is left once authentication has been enabled.
        if (principal.User.Length == 0 || !(_wasEnabled || (await Read(principal.User, cancellationToken).ConfigureAwait(false)).Enabled))
            throw new RpcException(string.IsNullOrEmpty(credentials.Token) ? EtcdError.UserEmpty : EtcdError.InvalidToken);
        principal.NeedsAuthentication = true;
        return principal;
    }

    public void Dispose()
    {
        _configured.Dispose();
        Passwords.Dispose();
    }

    private static byte[] KeyOf(string name, string password) => Rfc2898DeriveBytes.Pbkdf2(
        password, Encoding.UTF8.GetBytes($"{EtcdSettings.Path}.users.{name}"), KeyIterations, HashAlgorithmName.SHA256, 32);

    private async ValueTask<Principal?> PrincipalOf(string text, bool mayBeExpired, CancellationToken cancellationToken)
    {
        if (Token.Parse(text) is not { } token)
            return WithInvalidToken;
        if (_keys.TryGetValue(token.User, out var key)
            && CryptographicOperations.FixedTimeEquals(token.Proof, token.Signature(key)))
            return IsLive() ? null : WithInvalidToken;
        if (!_known.TryGetValue(token.User, out var password) || !StoredPasswords.Proves(token, password))
        {
            password = (await Read(token.User, cancellationToken).ConfigureAwait(false)).User?.Password;
            if (password is null || !StoredPasswords.Proves(token, password))
                return WithInvalidToken;
            if (_known.Count >= AccessCommands.MaxRecords)
                _known.Clear();
            _known[token.User] = password;
        }

        return IsLive() ? new Principal { User = token.User, PasswordId = password.Salt } : WithInvalidToken;

        bool IsLive() => _lifetimes.TryRenew(token) || mayBeExpired;
    }

    private async Task<AccessStatus> Read(string name, CancellationToken cancellationToken)
    {
        var canExist = Encoding.UTF8.GetByteCount(name) <= AccessCommands.MaxNameBytes;
        var status = await readUser(canExist ? name : "", cancellationToken).ConfigureAwait(false);
        _wasEnabled = status.Enabled;
        return status;
    }
}

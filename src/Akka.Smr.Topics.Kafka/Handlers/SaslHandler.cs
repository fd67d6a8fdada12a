using System.Text;
using Akka.Shared.Listeners;
using Akka.Smr.Observability;
using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Settings;
using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Authenticates a connection with SASL PLAIN (RFC 4616). A connection has one attempt.</summary>
internal sealed class SaslHandler(Passwords passwords, ClientPeer peer, AuditTrail audit, CancellationToken disconnected)
{
    private const string Plain = "PLAIN";
    private const int MaxLoggedName = 256;

    private volatile bool _isAuthenticated = !passwords.AreRequired;
    private short? _handshakeVersion;

    public bool IsAuthenticated => _isAuthenticated;

    /// <summary>After version 0 of the handshake, the token and its response have no header.</summary>
    public bool ExpectsBareToken => _handshakeVersion == 0;

    public string? Failure { get; private set; }

    public Task<SaslHandshakeResponse> Handshake(SaslHandshakeRequest request, RequestHeader header)
    {
        (var error, Failure) = IsAuthenticated
            ? (KafkaError.IllegalSaslState, $"The client uses SASL, but has authenticated already or {KafkaSettings.Path}.users is empty.")
            : request.Mechanism == Plain ? (KafkaError.None, null)
            : (KafkaError.UnsupportedSaslMechanism, "The client's SASL mechanism is not supported. Configure it for PLAIN.");
        _handshakeVersion = header.Version;
        return Task.FromResult(new SaslHandshakeResponse(error, IsAuthenticated ? [] : [Plain]));
    }

    public async Task<SaslAuthenticateResponse> Authenticate(SaslAuthenticateRequest request)
    {
        var error = KafkaError.IllegalSaslState;
        if (_handshakeVersion is null)
            Failure = "The client must send SaslHandshake before SaslAuthenticate.";
        else
            error = await Check(request.Token).ConfigureAwait(false) ? KafkaError.None : KafkaError.SaslAuthenticationFailed;
        return new(error, Failure, Token: default);
    }

    public async Task AuthenticateBare(Memory<byte> token, WireWriter to)
    {
        if (await Check(token).ConfigureAwait(false))
            to.Bytes([]);
    }

    private async Task<bool> Check(Memory<byte> token)
    {
        _handshakeVersion = null;
        var parts = Encoding.UTF8.GetString(token.Span).Split('\0', 3);
        var name = parts.Length == 3 ? parts[1] : "";
        try
        {
            _isAuthenticated = parts is [var actsAs, _, var password] && (actsAs.Length == 0 || actsAs == name)
                && await passwords.IsCorrect(name, password, peer.Address, disconnected).ConfigureAwait(false);
        }
        finally
        {
            // A client that guesses need not wait for its refusal.
            if (!_isAuthenticated)
                peer.Refuse(audit, $"Kafka's login as \"{name[..Math.Min(name.Length, MaxLoggedName)]}\"");
        }

        Failure = _isAuthenticated ? null : "Authentication failed: the user name or the password is wrong.";
        return _isAuthenticated;
    }
}

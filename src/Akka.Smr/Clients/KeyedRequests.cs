using System.Diagnostics.CodeAnalysis;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Values.Keys;

namespace Akka.Smr.Clients;

/// <summary>Adds a request's idempotency key to its serialized form.</summary>
internal static class KeyedRequests
{
    /// <summary>Returns the payload of a lookup; null for any other request.</summary>
    public static byte[]? EncodeLookup(PendingRequest request) => request is { Key: { } key, Kind: RequestKind.Query }
        ? KeyedPayload.EncodeLookup(KeyText.Hash(key), request.Reader is { } reader ? KeyIssuer.OfReader(reader.Name) : default)
        : null;

    /// <summary>Writes the key of a command, if it has one, into its <see cref="PendingRequest.HeaderBytes"/>.</summary>
    public static bool TryWriteKey(
        PendingRequest request, byte[] bytes, Akka.Serialization.Serialization serialization, TimeSpan retention,
        [NotNullWhen(false)] out string? error)
    {
        error = null;
        if (request is not { Key: { } key, Message: { } command })
            return true;
        try
        {
            var head = new KeyedPayload(KeyText.Hash(key), KeyFingerprint.Of(serialization, command), retention, default)
            {
                SessionHash = KeyText.HashAsSession(key),
                Issuer = IssuedKeys.IssuerOf(serialization.System, key, request.Reader),
            };
            head.WriteHead(bytes.AsSpan(request.SessionHeaderBytes));
            return true;
        }
        catch (Exception thrown)
        {
            error = $"{command.GetType()} can't have an idempotency key, because reading its members has failed: {thrown.Message}";
            return false;
        }
    }
}

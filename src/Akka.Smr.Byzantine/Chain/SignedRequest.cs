using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Ledger.Verification;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Chain;

/// <summary>A parsed request, whose signature may not have been checked.</summary>
internal sealed class SignedRequest(Wire.Signed signed)
{
    public Wire.Signed Signed { get; } = signed;

    public Wire.Request Content { get; } = Wire.Request.Parser.ParseFrom(signed.Content);

    public Hash Id { get; } = Hash.Of(signed.Content.Span);

    public int Size { get; } = signed.CalculateSize();

    public Wire.RequestKind Kind => Content.Kind;

    public Wire.SignedRoster? Amendment =>
        Kind == Wire.RequestKind.Amendment ? field ??= Wire.SignedRoster.Parser.ParseFrom(Content.Body) : null;

    public static SignedRequest Sign(Wire.Request request, SigningKey key, Signatures signatures)
    {
        var content = request.ToByteString();
        return new(new Wire.Signed { Content = content, Signature = WireCodec.Wrap(key.Sign(signatures.OfRequest(content))) });
    }

    public bool IsValidAt(long time) => Content.Expires >= time && Content.Expires <= time + Limits.RequestLifetime.Ticks;

    /// <summary>Throws <see cref="InvalidDataException"/> unless the request is well-formed, and signed by a permitted key.</summary>
    public void Verify(Membership membership, Signatures signatures)
    {
        if (Size > Limits.RequestBytes || !Enum.IsDefined(Kind) || Content is not { Session.Length: Limits.SessionIdBytes, Sequence: > 0 })
            throw new InvalidDataException("A request is malformed or too large.");
        if (membership.SignerOf(Content)?.Verify(signatures.OfRequest(Signed.Content), Signed.Signature.Span) != true)
            throw new InvalidDataException("A request lacks the signature of a listed key.");
        if (Amendment is { } amendment)
            membership.Amend(amendment, signatures);
    }
}

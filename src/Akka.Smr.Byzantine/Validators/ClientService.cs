using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Byzantine.Transport;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>Admits clients' requests to the pool, and signs their replies.</summary>
internal sealed class ClientService(ValidatorContext context, RequestPool pool)
{
    private const int MaxRecentBytes = 16 << 20;
    private const int BytesPerReply = 256;

    // A request often reaches a validator after its block. Without its reply here, it is ordered again, and its session answers it.
    private readonly Dictionary<Hash, Wire.Reply> _recent = [];
    private readonly Queue<(Hash Id, int Size)> _recentByAge = [];
    private int _recentBytes;

    public void OnRosterCheck(ILink link, Wire.Frame check, bool isCurrent)
    {
        if (check.RosterNumber >= 0 && check.RosterNumber < context.Membership.Number)
            link.Send(new Wire.Frame { NextRoster = context.Blocks.Memberships[check.RosterNumber + 1].Signed });
        link.Send(new Wire.Frame { RosterCheck = check.RosterCheck, RosterNumber = isCurrent ? context.Membership.Number : -1 });
    }

    public void OnRequest(ILink link, Wire.Signed signed)
    {
        try
        {
            Admit(link, new SignedRequest(signed));
        }
        catch (Exception thrown) when (WireCodec.IsMalformed(thrown))
        {
            Notify(link, Hash.Of(signed.Content.Span), thrown.Message);
        }
    }

    /// <summary>Drops a request from the pool, and tells its client why.</summary>
    public void Decline(SignedRequest request, string reason) => Notify(pool.Remove(request.Id), request.Id, reason);

    /// <summary>Sends the replies of a block, with one signature for all that go to one connection.</summary>
    public void Answer(IReadOnlyList<(Hash Id, Wire.Reply Reply)> replies)
    {
        foreach (var (id, reply) in replies)
            Remember(id, reply);
        foreach (var waiting in replies.GroupBy(one => pool.Remove(one.Id), static one => one.Reply))
        {
            if (waiting.Key is { } link)
                Send(link, waiting);
        }
    }

    public static void Notify(ILink? link, Hash id, string text) =>
        link?.Send(new Wire.Frame { Notice = new Wire.Notice { Request = id.ToWire(), Text = text } });

    private void Admit(ILink link, SignedRequest request)
    {
        if (!link.Peer.Equals(context.Membership.SignerOf(request.Content)))
            throw new InvalidDataException("The roster does not list this key and name. Commands and queries need a client's key.");
        if (KnownReplyTo(request) is { } reply)
        {
            Send(link, [reply]);
            return;
        }

        if (!request.IsValidAt(Math.Max(context.UtcTicks, context.Blocks.Head.Time)))
            throw new InvalidDataException("The request has expired, or expires too late. Check the client's clock.");
        if (!pool.Contains(request))
            request.Verify(context.Membership, context.Genesis.Signatures);
        if (!pool.TryAdd(request, link))
            Notify(link, request.Id, "Too many requests are waiting for a block.");
    }

    private Wire.Reply? KnownReplyTo(SignedRequest request) =>
        request.Amendment is { } amendment && context.Blocks.Memberships.Any(known => known.Signed.Roster.Equals(amendment.Roster))
            ? BlockReplies.ToAmendment(request)
            : _recent.GetValueOrDefault(request.Id);

    private void Remember(Hash id, Wire.Reply reply)
    {
        _recent[id] = reply;
        _recentByAge.Enqueue((id, reply.Payload.Length + BytesPerReply));
        _recentBytes += reply.Payload.Length + BytesPerReply;
        while (_recentBytes > MaxRecentBytes)
        {
            var oldest = _recentByAge.Dequeue();
            _recent.Remove(oldest.Id);
            _recentBytes -= oldest.Size;
        }
    }

    private void Send(ILink link, IEnumerable<Wire.Reply> replies)
    {
        // A batch has at most one reply more than fits into ReplyBytes, which a frame can hold.
        var bytes = 0;
        foreach (var batch in replies.GroupBy(reply => (bytes += reply.CalculateSize()) / Limits.ReplyBytes))
        {
            var content = new Wire.Replies { Items = { batch } }.ToByteString();
            var signature = WireCodec.Wrap(context.Key.Sign(context.Genesis.Signatures.OfReplies(content)));
            link.Send(new Wire.Frame { Replies = new Wire.Signed { Content = content, Signature = signature } });
        }
    }
}

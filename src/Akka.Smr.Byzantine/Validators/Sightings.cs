using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>
/// Remembers each peer's latest vote and its last two processes, for that peer's <see cref="CopyDetector"/>. Nothing is verified here,
/// because it is sent only to the key that it came from.
/// </summary>
internal sealed class Sightings(ValidatorContext context)
{
    private const int MaxBytes = 256;

    private readonly Dictionary<VerifyingKey, Wire.Vote> _votes = [];
    private readonly Dictionary<VerifyingKey, (Wire.Presence? Latest, Wire.Presence? Other)> _processes = [];

    public void Observe(ILink link, Wire.Frame frame)
    {
        if ((frame.Vote ?? frame.Proposal?.Vote) is { } vote && vote.CalculateSize() <= MaxBytes)
        {
            if (!_votes.TryGetValue(link.Peer, out var last) || PositionOf(vote).CompareTo(PositionOf(last)) > 0)
                _votes[link.Peer] = vote;
        }
        else if (frame.Presence is { } presence && presence.CalculateSize() <= MaxBytes)
        {
            link.Send(new Wire.Frame { Sighting = Answer(link.Peer, presence) });
        }
    }

    private static (long, int, uint) PositionOf(Wire.Vote vote) => (vote.Height, vote.Round, vote.Phase);

    private Wire.Sighting Answer(VerifyingKey peer, Wire.Presence presence)
    {
        var (latest, other) = _processes.GetValueOrDefault(peer);
        _processes[peer] = (presence, latest?.Process == presence.Process ? other : latest);
        return new Wire.Sighting
        {
            Process = presence.Process,
            Height = context.Blocks.Head.Height,
            LastVote = _votes.GetValueOrDefault(peer),
            Other = _processes[peer].Other,
        };
    }
}

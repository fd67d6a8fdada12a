using Akka.Event;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas;

/// <summary>Members tell each other the digests of their states. Whoever differs is named everywhere; whoever is it, by the word of a majority, serves nobody any more.</summary>
internal sealed class DigestExchange(IReplicaIncarnation life)
{
    private readonly ReplicaContext _host = life.Host;

    /// <summary>An index at which members compare is applied here.</summary>
    public void Reached(DigestReached reached)
    {
        Compare(_host.Settings.NodeName, reached.At, reached.Chain.Span);
        if (life.HasEnded || life.Core.Configuration is not { } configuration)
            return;
        var report = new DigestReport(_host.Settings.NodeName, reached.At, reached.Chain);
        foreach (var member in configuration.Members)
        {
            if (member.Identity != life.Self)
                _host.Book.Tell(member.Identity, report, _host.Me);
        }
    }

    /// <summary>Only members are heard: what strangers tell is neither kept nor believed.</summary>
    public void Hear(DigestReport report)
    {
        if (life.Core.Configuration is not { } configuration)
            return;
        foreach (var member in configuration.Members)
        {
            if (MemberNames.NameOf(member) == report.Member)
            {
                Compare(report.Member, report.Applied, report.Chain.Span);
                return;
            }
        }

        _host.Metrics.Drop("stranger");
    }

    private void Compare(string member, LogIndex at, ReadOnlySpan<byte> digest)
    {
        var odd = _host.Digests.Tell(at, member, digest);
        foreach (var name in odd)
        {
            _host.Log.Error(
                "Group {0}: the state of member {1} differs from the others' at index {2}. The state machine is not deterministic: look for clocks, chance, culture, I/O or unordered collections in it.",
                _host.Settings.Name, name, at);
            _host.Publish(new SmrDiverged(_host.Settings.Name, at.Value, name));
        }

        if (odd.Count == 1 && odd[0] == _host.Settings.NodeName)
            life.End(ReplicaFault.Diverged, $"The state differs from the other members' at index {at}.");
    }
}

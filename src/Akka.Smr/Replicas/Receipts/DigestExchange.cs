using Akka.Actor;
using Akka.Event;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Receipts;

/// <summary>
/// Exchanges state digests between members. Every member reports the members whose digest differs. A replica that disagrees with the
/// majority stops serving.
/// </summary>
internal sealed class DigestExchange(IReplicaIncarnation incarnation, IActorRef machine) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;

    public override void Register(ComponentRoutes routes)
    {
        routes.From<DigestReached>(machine, OnDigestReached);
        routes.On<DigestReport>(OnDigestReport);
        routes.On<GetDigest>(_ => OnDigestRequested());
    }

    private void OnDigestRequested()
    {
        if (incarnation.IsWitness)
            _host.Sender.Tell(
                new AdministrationDone(false, false, $"{_host.Settings.NodeName} is a witness: it has no state.", null), _host.Me);
        else
            machine.Tell(new ComputeDigest(_host.Sender), _host.Me);
    }

    /// <summary>Handles this replica's digest at an index at which the members compare.</summary>
    private void OnDigestReached(DigestReached reached)
    {
        Compare(_host.Settings.NodeName, reached.At, reached.Chain.Span);
        if (incarnation.HasEnded || incarnation.IsCopy || incarnation.Core.Configuration is not { } configuration)
            return;
        var report = new DigestReport(_host.Settings.NodeName, reached.At, reached.Chain);
        foreach (var member in configuration.Members)
        {
            if (member.Identity != incarnation.Self)
                _host.Peers.Tell(member.Identity, report, _host.Me);
        }
    }

    /// <summary>Handles another member's digest. Reports from non-members are dropped.</summary>
    private void OnDigestReport(DigestReport report)
    {
        if (incarnation.Core.Configuration is not { } configuration)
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
        var diverged = _host.Digests.Record(at, member, digest);
        foreach (var name in diverged)
        {
            _host.Log.Error(
                "Group {0}: the state of member {1} differs from the others' at index {2}. The state machine is not deterministic: look "
                + "for clocks, random numbers, culture, I/O or unordered collections in it, or for a result that depends on the platform "
                + "or the version of .NET.",
                _host.Settings.Name, name, at);
            _host.Publish(new SmrDiverged(_host.Settings.Name, at.Value, name));
        }

        if (diverged.Count == 1 && diverged[0] == _host.Settings.NodeName)
            incarnation.End(ReplicaFault.Diverged, $"The state differs from the other members' at index {at}.");
    }
}

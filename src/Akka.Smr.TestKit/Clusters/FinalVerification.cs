using System.Globalization;
using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.TestKit.Linearizability;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// Runs after a script: ends all faults, waits until every call is answered and the replicas agree, and then checks the replies.
/// </summary>
internal sealed class FinalVerification(ClusterParts parts)
{
    private static readonly TimeSpan Convalescence = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Round = TimeSpan.FromMilliseconds(500);

    private readonly SimulatedWorld _world = parts.World;

    /// <summary>Throws for the first violated guarantee.</summary>
    /// <returns>The number of replies checked.</returns>
    public long Judge(StateMachineModel? model)
    {
        parts.Nemesis.Stop();
        parts.Clients.Stop();
        parts.Operator.Heal();
        Await(() => parts.Clients.Calls.All(static call => !call.IsOpen), "the group does not answer after all faults have ended");
        List<GroupStatus> statuses = [];
        Await(() => Agree(statuses = Statuses()), "the replicas do not converge after all faults have ended");
        parts.Complain();
        AssertEqualDigests();
        new HistoryChecker(parts, model).Judge();
        new FeedChecker(parts, parts.Alone).Judge();
        return parts.Clients.Calls.Count(static call => call.Outcome == Outcome.Done);
    }

    private void Await(Func<bool> condition, string otherwise)
    {
        var deadline = _world.Now + Convalescence;
        while (!condition())
        {
            parts.Complain();
            if (_world.Now > deadline)
                throw new SimulationException($"{otherwise}:\n{Describe()}");
            _world.RunFor(Round);
        }
    }

    private static bool Agree(List<GroupStatus> statuses) =>
        statuses.TrueForAll(status => status.IsHealthy && status.AppliedIndex == status.LastLogIndex && status.AppliedIndex == statuses[0].AppliedIndex);

    private void AssertEqualDigests()
    {
        var digests = parts.Group.Members.Select(name => AskReplica<DigestAnswer>(name, GetDigest.Instance).Digest).ToList();
        if (digests.Select(static digest => (digest.Chain, digest.State)).Distinct().Count() > 1)
            throw parts.Differing();
    }

    private List<GroupStatus> Statuses() => [.. parts.Group.Members.Select(name => AskReplica<StatusReport>(name, GetStatus.Instance).Status)];

    private T AskReplica<T>(string node, object question) => _world.RunUntil(parts.Group.Replica(node).Ask<T>(question), ClusterParts.Patience);

    private string Describe()
    {
        var text = new StringBuilder();
        foreach (var status in Statuses())
        {
            text.Append(CultureInfo.InvariantCulture, $"  {status.Node}: {status.Role} in term {status.Term}, applied {status.AppliedIndex} of {status.LastLogIndex}. {status.Fault}")
                .AppendLine();
        }

        return text.ToString().TrimEnd();
    }
}

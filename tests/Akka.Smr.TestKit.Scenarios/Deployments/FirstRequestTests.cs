using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>The first requests of a node are serialized like all later ones.</summary>
[Hazard(104)]
public sealed class FirstRequestTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public void First_command_of_a_new_group_and_first_local_query_without_a_leader_keep_their_values() => SimulatedWorld.Run(1, world =>
    {
        var group = new SimulatedGroup(world, "vouchers", Props.Create<Vouchers>(), ["n1", "n2", "n3"]);
        var credit = new Credit { Days = null };
        group.Start();
        Assert.Equal(credit, group.Ask<Credit>("n1", credit, Patience));

        foreach (var member in group.Members)
            world[member].Kill();
        group.Start("n2");

        var query = new SmrQuery(new Echo(credit), ReadConsistency.Local);
        Assert.Equal(credit, group.Ask<ImmutableDictionary<string, Credit>>("n2", query, Patience)["echo"]);
    });

    public sealed record Credit
    {
        public int? Days { get; init; } = 30;
    }

    public sealed record Echo(Credit Credit);

    public sealed class Vouchers : StateMachineActor
    {
        private Credit _last = new();

        public Vouchers()
        {
            Command<Credit>(credit => _last = credit);
            Query<Echo>(static echo => ImmutableDictionary<string, Credit>.Empty.Add("echo", echo.Credit));
            Snapshot(() => _last, saved => _last = saved);
        }
    }
}

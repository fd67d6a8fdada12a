using Akka.Actor;
using Akka.Smr.Byzantine.Tests.Support;
using Akka.Smr.Retries;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Groups;

[Trait("Category", "Slow")]
public sealed class AmendmentTests
{
    [Fact]
    public void Replaced_key_counts_for_neither_validators_nor_clients() => VirtualGroup.Run(static group =>
    {
        var roster = group.Genesis.Roster;
        var amended = group.Genesis.Amended(roster with { Validators = [Parties.Endpoint("v4"), .. roster.Validators.Skip(1)] });
        group.AddEach(3);
        group.Restart("v4", amended);
        var amending = group.Client("op0").Amend(amended);
        group.AddEach(7);
        group.Await(amending).ValueOrThrow();
        group.Await(group.Client("op1").Amend(amended)).ValueOrThrow();
        group.AwaitAgreement("v1", "v2", "v3", "v4");
        Assert.Contains("does not list its key", group["v0"].Status.Problem);
        Assert.Equal(["v4", "v1", "v2", "v3"], group.Await(group.Client().Status()).Select(static status => status.Name));

        group.World["v4"].Crash();
        group.World["v1"].Crash();
        var waiting = group.Client().Execute<long>(new Add(1));
        group.RunFor(10);
        Assert.False(waiting.IsCompleted);
        group.Restart("v4");
        Assert.Equal(11, group.Await(waiting).ValueOrThrow());
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Amendment_whose_quorum_does_not_answer_is_refused_until_it_runs_or_is_forced(bool isForced) => VirtualGroup.Run(group =>
    {
        // The new validator knows the operator only from an earlier amendment.
        var (roster, key) = (group.Genesis.Roster, Parties.Key("op9"));
        var first = group.Genesis.Amended(roster with { Operators = [key.PublicKey] });
        var second = first.Amend(first.Roster with { Validators = [.. roster.Validators, Parties.Endpoint("v4")] }).SignedBy(key);
        group.Await(group.Client("op0").Amend(first)).ValueOrThrow();
        group.World["v3"].Crash();
        var client = new ByzantineClient(group.World["clients"].System, first, key, group.Network.Attach(key.PublicKey));

        var refused = group.Await(client.Amend(second));
        Assert.Equal(SmrRejection.InvalidChange, refused.Rejection);
        Assert.Contains("needs 4 of its 5 validators, but 3 run. v3: It has not answered. v4:", refused.Detail);
        Assert.Equal(1, group.Add());
        if (isForced)
        {
            group.Await(client.ForceAmend(second)).ValueOrThrow();
            group.Await(client.Amend(second)).ValueOrThrow();
        }

        group.Restart("v4", second);
        group.Await(client.Amend(second)).ValueOrThrow();
        Assert.Equal(2, group.Add());
    });

    [Fact]
    public void Clients_change_by_amendments_which_survive_a_restart() => VirtualGroup.Run(static group =>
    {
        var first = group.Genesis.Amended(group.Genesis.Roster with { Clients = [Parties.Key("bob").PublicKey] });
        var second = first.Amended(first.Roster with { Clients = [Parties.Key("eve").PublicKey] });
        group.Await(group.Client("op0").Amend(first)).ValueOrThrow();
        group.Add(1, "bob");
        var amending = group.Client("op0").Amend(second);
        var revoked = group.Client("bob").Execute<long>(new Add(100));
        group.Await(amending).ValueOrThrow();
        Assert.Equal(SmrOutcome.Unknown, group.Await(revoked).Outcome);
        group.Names.ForEach(name => group.Restart(name));
        Assert.Equal(2, group.Add(1, "eve"));
    });

    [Fact]
    public void Version_changes_once_validators_have_it_and_a_refused_command_never_runs() => VirtualGroup.Run(static group =>
    {
        var amended = group.Genesis.Amended(group.Genesis.Roster with { Version = 2 });
        group.Add(-1);
        group.Machine = static _ => Props.Create<DoublingCounter>();
        group.Restart("v0");
        group.Restart("v1");
        var detail = group.Await(group.Client("op0").Amend(amended)).Detail;
        Assert.Contains("Negative", detail);
        Assert.Contains("v3: Its build has only version 1", detail);
        group.Restart("v2");
        group.Restart("v3");
        Assert.Equal(3, group.Add(4));

        Wire.Signed? refused = null;
        group.Network.Filter = (_, _, frame) => (refused ??= frame.Request, frame).frame;
        Assert.Equal(SmrRejection.NotHandled, group.Execute(new DoubleTotal(), "bob").Rejection);
        group.Await(group.Client("op0").Amend(amended)).ValueOrThrow();
        group.Network.Filter = (from, _, frame) =>
            from == "v0" ? group.Tamper(from, frame, block => block.Items.Add(new Wire.Block.Types.Item { Request = refused })) : frame;
        group.AddEach(8);
        Assert.Equal(22, group.Execute(new DoubleTotal()).ValueOrThrow());
    });

    [Fact]
    public void Group_can_begin_with_a_later_version() => VirtualGroup.Run(
        static group => Assert.Equal((2, 4), (group.Add(2), group.Execute(new DoubleTotal()).Value)),
        roster: Parties.Roster() with { Version = 2 }, machine: static _ => Props.Create<DoublingCounter>());

    [Fact]
    public void Command_that_half_of_the_builds_know_is_refused_without_stopping_the_group() => VirtualGroup.Run(
        static group => Assert.Equal(SmrRejection.NotHandled, group.Execute(new Carry(1)).Rejection),
        machine: static node => node is "v0" or "v1" ? Counter.On(node) : Props.Create<TableCounter>());
}

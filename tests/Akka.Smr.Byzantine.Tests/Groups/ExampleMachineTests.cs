using Accounts;
using Akka.Actor;
using Akka.Smr.Byzantine.Tests.Support;
using Akka.Smr.Retries;
using KeyValue.Store;
using Statements;
using Tickets;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Groups;

/// <summary>Runs the source files of the Raft examples, across a snapshot and a crash of all validators.</summary>
[Trait("Category", "Slow")]
public sealed class ExampleMachineTests
{
    [Fact]
    public void Accounts_run_unchanged() => Run(
        Props.Create<Accounts.Ledger>(new Terms(5)), [new Open("a"), new Open("b"), new Transfer("a", "b", 2.5m)],
        static group => Assert.Equal(new Balance("a", -2.5m), group.Query<Balance>(new GetBalance("a"))));

    [Fact]
    public void Tickets_run_unchanged() => Run(
        Props.Create<TicketCounter>(), [new TakeTicket()],
        static group => Assert.Equal(new Ticket(2), group.Await(group.Client().Execute<Ticket>(new TakeTicket())).Value));

    [Fact]
    public void Till_runs_unchanged_with_its_events() => Run(Props.Create<Till>(), [new Pay("a", "b", 3)], static group =>
    {
        Assert.Equal(3, group.Query<Balances>(new GetBalances()).Cents["b"]);
        Assert.Equal(new MoneyMoved("a", "b", 3), Assert.Single(group.Await(group["v0"].Replica.ReadEvents(0))).Event);
    });

    [Fact]
    public void Key_value_store_runs_unchanged_with_its_serializer_and_timers() => Run(
        Props.Create<KeyValueMachine>(), [new PutFor("k", "v", 5000)],
        static group =>
        {
            Assert.Equal("v", group.Query<Text>(new Get("k")).Value);
            group.RunFor(5);
            Assert.Null(group.Query<Text>(new Get("k")).Value);
        },
        $$"""
        akka.actor.serializers.store = "{{typeof(StoreSerializer).AssemblyQualifiedName}}"
        akka.actor.serialization-bindings { "{{typeof(IStoreMessage).AssemblyQualifiedName}}" = store }
        """);

    private static void Run(Props machine, object[] commands, Action<VirtualGroup> check, string settings = "") =>
        SimulatedWorld.Run(1, world =>
        {
            var group = new VirtualGroup(world, Parties.Roster(), settings) { Machine = _ => machine }.RestartAll();
            foreach (var command in commands)
                group.Await(group.Client().Execute<object>(command)).ValueOrThrow();
            group.Await(group["v0"].Replica.TakeSnapshot()).ValueOrThrow();
            check(group.RestartAll());
        });
}

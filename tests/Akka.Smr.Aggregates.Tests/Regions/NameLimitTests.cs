using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Calls;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Ids, tags and timer keys that are empty, too long, or have a control character.</summary>
[Trait("Clock", "Virtual")]
public sealed class NameLimitTests
{
    private const int Limit = 4096;
    private const int IdLimit = 2692;

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);

    [Fact]
    public void New_id_tag_and_timer_key_fail_past_the_limit() => Run((_, region) =>
    {
        Assert.Equal(1, region.Ask<int>(new string('a', IdLimit), new Jot("x")));
        Assert.Equal(0, region.Ask<int>("a", new Label(new string('t', Limit + 1))));
        Assert.Equal(0, region.Ask<int>("a", new SetAlarm(new string('k', Limit + 1))));

        Assert.Contains("The aggregate id has 2693 characters", Failure(new string('a', IdLimit + 1), new Tear()));
        Assert.Contains("limit of 2692 bytes", Failure(new string('é', (IdLimit / 2) + 1), new Tear()));
        Assert.Contains("The tag has 4098", Failure("a", new Label(new string('t', Limit + 2))));
        Assert.Contains("The timer key has 4098", Failure("a", new SetAlarm(new string('k', Limit + 2))));

        string Failure(string id, object command) => Assert.Throws<SmrCommandFailedException>(() => region.Ask<int>(id, command)).Message;
    });

    [Fact]
    public void New_id_with_the_character_0_is_refused_on_every_path_and_an_imported_one_keeps_working() => Run((world, region) =>
    {
        var smr = Smr.Get(world["n1"].System);
        var orders = smr.Aggregates("orders");
        string?[] errors =
        [
            Assert.Throws<SmrCommandFailedException>(() => region.Ask<int>("ann\0", new Jot("x"))).Message,
            world.RunUntil(orders.Execute("ann\0", new Jot("x"), new AggregateCallOptions { Key = "key" }), Soon).Detail,
            world.RunUntil(smr.Transaction().Execute("orders", "ann\0", new Jot("x")).Commit(), Soon).Detail,
            Assert.Throws<SmrCommandFailedException>(() => world.RunUntil(orders.Erase("ann\0"), Soon)).Message,
        ];
        Assert.All(errors, text => Assert.Contains("the character U+0000 at index 3", text));
        Assert.Empty(region.Events());

        region.Ask<long>("ann\0", new ImportEvents(0, [new(new Jot("x"), 1)]) { IsComplete = true });
        Assert.Equal(2, region.Ask<int>("ann\0", new Jot("x")));
    });

    [Fact]
    public void Imported_aggregate_with_a_longer_id_keeps_working() => Run((world, region) =>
    {
        var (id, other) = (new string('a', 2 * Limit), new string('b', 2 * Limit));
        ImportedEvent[] past = [new(new Jot("x"), 1), new(new Label(new string('t', 4 * Limit)), 2)];
        region.Ask<long>(id, new ImportEvents(0, past) { IsComplete = true });
        region.RestartAll();

        Assert.Equal(2, region.Ask<int>(id, new Jot("x")));
        Assert.Equal(2, region.Ask<int>(id, new Label($"of-{id}")));
        Assert.Equal(2, region.Ask<int>(id, new SetAlarm(id)));
        var both = Smr.Get(world["n1"].System).Transaction().Execute("orders", id, new Jot("x"));
        Assert.True(world.RunUntil(both.Execute("orders", "short", new Jot("x")).Commit(), Soon).IsDone);
        Assert.Contains("limit of 2692", world.RunUntil(both.Execute("orders", other, new Jot("x")).Commit(), Soon).Detail);
        Assert.Equal(3, region.Ask<int>(id, new GetLength()));
    });

    [Fact]
    public void Huge_id_is_rejected_without_being_copied() => Run((world, region) =>
    {
        var (id, smr) = (new string('a', 8 << 20), Smr.Get(world["n1"].System));
        var before = GC.GetAllocatedBytesForCurrentThread();

        var asked = Assert.Throws<SmrRejectedException>(() => region.Ask<int>(id, new SmrCommand(new Tear(), "session", 1)));
        var called = world.RunUntil(smr.Aggregates("orders").Execute(id, new Tear(), new AggregateCallOptions { Key = "key" }), Soon);
        var committed = world.RunUntil(smr.Transaction().Execute("orders", id, new Tear()).Commit(), Soon);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
        Assert.All([asked.Reason, called.Rejection, committed.Rejection], reason => Assert.Equal(SmrRejection.TooLarge, reason));
        Assert.All([asked.Message, called.Detail, committed.Detail], text => Assert.Contains("limit of 2692 bytes", text));
    });

    [Fact]
    public void Empty_id_is_rejected_with_a_text_that_says_so() => Run((_, region) =>
        Assert.Contains("is null or empty", Assert.Throws<SmrRejectedException>(() => region.Ask<int>("", new Tear())).Message));

    [Fact]
    public void Id_with_line_breaks_stays_on_one_line_of_the_log() => Run((world, region) =>
    {
        var lines = new List<string>();
        foreach (var system in world.Nodes.Select(node => node.System))
            system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Recorder(lines))), typeof(Warning));
        region.Ask<int>("one\r\ntwo\u2028three", new SetAlarm("key"));

        world.RunFor(TimeSpan.FromSeconds(62));

        Assert.Contains(lines, line => line.Contains("one  two three needs no reminder", StringComparison.Ordinal));
    });

    private static void Run(Action<SimulatedWorld, SimulatedRegion> test) => SimulatedWorld.Run(1, world => test(
        world,
        new SimulatedRegion(world, 3, "shards = 2", "akka.loglevel = WARNING") { Aggregate = Props.Create<Diary>() }
            .StartAll()));

    private sealed class Recorder(List<string> lines) : UntypedActor
    {
        protected override void OnReceive(object message) => lines.Add($"{((Warning)message).Message}");
    }
}

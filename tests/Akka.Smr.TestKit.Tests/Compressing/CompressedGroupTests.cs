using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Compressing;

/// <summary>Tests that the entries, snapshots and events of a group arrive intact when they are compressed.</summary>
public sealed class CompressedGroupTests
{
    private const string Name = "notes";

    // A spare follower gets several entries in one append.
    private const string NoSpareFollowers = "group.raft.spare-follower-delay = 0";

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);

    private SimulatedWorld _world = null!;
    private SimulatedGroup _group = null!;
    private CompressionMeter _meter = null!;
    private int _written;

    [Fact]
    public void Lagging_member_gets_its_snapshot_and_event_chunks_compressed() => Run("group.raft.trailing-entries = 0", () =>
    {
        _world["n3"].Kill();
        Write(200, length: 5000);
        Assert.True(_world.RunUntil(Client("n1").TakeSnapshot(), Soon).IsDone);

        _group.Start("n3");

        AssertConverged();
        Assert.Equal(EventsOf("n1"), EventsOf("n3"));
        Assert.Equal(200, EventsOf("n3").Count);
        Assert.All(["snapshot", "feed"], kind => Assert.InRange(_meter.Compressed(kind), 1, _meter.Plain(kind) / 2));
        Assert.Equal(0, _meter.Plain("entries") + _meter.Skipped("entries"));
    });

    [Theory]
    [InlineData("on", false, true)]
    [InlineData("on", true, true)]
    [InlineData("auto", false, false)]
    [InlineData("auto", true, false)]
    public void Batches_of_small_entries_are_compressed_only_if_the_mode_is_on(string mode, bool hasMessageBatches, bool expected) =>
        Run($"compression = {mode}", () =>
        {
            if (hasMessageBatches)
                StartSecondGroup();

            for (var round = 0; round < 5; round++)
                Write(40, length: 100);

            AssertConverged();
            Assert.Equal(expected, _meter.Plain("n1", "entries") > 200 * 100);
            Assert.Equal(expected, _meter.Compressed() < _meter.Plain() / 2);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Single_small_entries_stay_plain(bool hasMessageBatches) => Run($"compression = on, {NoSpareFollowers}", () =>
    {
        if (hasMessageBatches)
            StartSecondGroup();
        Write(3, length: 5000);
        AssertConverged();
        _meter.Clear();

        for (var i = 0; i < 10; i++)
            Write(1, length: 100);

        AssertConverged();
        Assert.Equal(0, _meter.Plain() + _meter.Skipped());
    });

    [Fact]
    public void Entries_are_compressed_only_for_the_member_that_is_marked_as_distant() => Run("", () =>
    {
        MessageCompressor.Of(_world["n1"].System).MarkDistant(Address.Parse(SimulatedGroup.AddressOf("n3")));

        for (var i = 0; i < 10; i++)
        {
            Write(1, length: 5000);
            _world.RunFor(TimeSpan.FromMilliseconds(100));
        }

        AssertConverged();
        Assert.Equal(9, _meter.Messages);
    });

    [Theory]
    [InlineData("on", true)]
    [InlineData("auto", false)]
    public void Events_for_a_reader_are_compressed_only_if_the_mode_is_on(string mode, bool expected) => Run($"compression = {mode}", () =>
    {
        Write(40, length: 5000);
        AssertConverged();

        Assert.Equal(EventsOf("n1"), EventsOf("n1", reader: "n2"));
        Assert.Equal((expected, 0), (_meter.Plain("events") > 0, _meter.Plain("feed")));
    });

    private static string TextOf(int note, int length) =>
        string.Concat(Enumerable.Range(note, length).Select(static number => $"line {number % 50} "))[..length];

    private void Run(string settings, Action script) => SimulatedWorld.Run(1, world =>
    {
        using var meter = new CompressionMeter();
        (_world, _meter) = (world, meter);
        _group = new SimulatedGroup(
            world, Name, Props.Create<Notes>(), ["n1", "n2", "n3"], ConfigurationFactory.ParseString($"akka.smr {{ {settings} }}"));
        _group.Start();
        Write(1, length: 0);
        Assert.True(world.RunUntil(Client("n1").TransferLeadership("n1"), Soon).IsDone);
        AssertConverged();
        script();
    });

    private SmrClient Client(string node) => Smr.Get(_world[node].System).Client(Name);

    // A node uses message batches once it has two groups.
    private void StartSecondGroup()
    {
        foreach (var node in _group.Members)
            Smr.Get(_world[node].System).StartProxy(GroupSettings.Create(Name, _world[node].System.Settings.Config) with { Name = "two" });
    }

    private void Write(int count, int length)
    {
        List<object> replies = [];
        for (var i = 0; i < count; i++)
            _group.Ask("n1", new Note(TextOf(_written++, length)), replies.Add);

        _world.RunUntil(() => replies.Count == count, Soon);
        Assert.All(replies, reply => Assert.IsType<int>(reply));
    }

    private void AssertConverged()
    {
        _world.RunFor(TimeSpan.FromSeconds(10));
        var digests = _group.Members.Select(node => _world.RunUntil(Client(node).Digest(), Soon)).ToList();
        Assert.Single(digests.Distinct());
        Assert.All(_group.Members, node => Assert.Equal(
            _written, _world.RunUntil(Client(node).Query<int>(new CountIntact(), ReadConsistency.Local), Soon).Value));
    }

    private List<string> EventsOf(string node, string? reader = null)
    {
        var replica = ((ExtendedActorSystem)_world[reader ?? node].System).Provider.ResolveActorRef(
            $"{SimulatedGroup.AddressOf(node)}/system/{Akka.Smr.Runtime.Names.GroupPaths.Replica(Name)}");
        List<string> events = [];
        while (Read(events.Count) is { IsEmpty: false } rest)
        {
            while (EventBytes.TryRead(ref rest, out _, out var payload))
                events.Add(Convert.ToBase64String(payload.Span));
        }

        return events;

        ReadOnlyMemory<byte> Read(long after) =>
            _world.RunUntil(replica.Ask<EventsPage>(new ReadEvents(1, after, TimeSpan.Zero), Timeout.InfiniteTimeSpan), Soon).Events;
    }

    public sealed record Note(string Text);

    public sealed record CountIntact;

    private sealed class Notes : StateMachineActor
    {
        private List<string> _texts = [];

        public Notes()
        {
            Command<Note>(note =>
            {
                if (note.Text.Length > 0)
                    Publish(note);
                _texts.Add(note.Text);
                return _texts.Count;
            });
            Query<CountIntact>(_ => _texts.Where(static (text, note) => text == TextOf(note, text.Length)).Count());
            Snapshot(() => _texts.ToArray(), saved => _texts = [.. saved]);
        }
    }
}

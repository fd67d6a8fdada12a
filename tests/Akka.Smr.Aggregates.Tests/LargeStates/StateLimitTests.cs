using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Testing;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.LargeStates;

/// <summary>Tests the limit on the size of a state, which is lowered here.</summary>
[Collection(nameof(OneSystem))]
public sealed class StateLimitTests(OneSystem one)
{
    private const int Limit = 200_000;

    private static int _serializations;

    [Fact]
    public void Limit_is_64_MiB() => Assert.Equal(64 << 20, new ShardOptions().MaxStateBytes);

    [Theory]
    [InlineData(3_000, 66)]
    [InlineData(90_000, 2)]
    [InlineData(Limit, 0)]
    public void Command_that_grows_a_state_past_the_limit_fails_with_the_size_and_the_remedy(int letters, int accepted)
    {
        var shard = ShardOf(Props.Create<Drawing>(new StrongBox<int>()));
        for (var i = 0; i < accepted; i++)
            Assert.Null(Run(shard, new Draw(letters)));

        Assert.Matches("aggregate \"a\" to 2[0-9]{5} bytes, but the limit is 200000. Remove data", Run(shard, new Draw(letters)));

        Assert.Equal(accepted, ((Picture)shard.Machine.StateOf("a")!).Strokes.Count);
    }

    [Fact]
    public void State_above_the_limit_is_readable_and_accepts_commands_that_do_not_grow_it()
    {
        var shard = ShardOf(Props.Create<Drawing>(new StrongBox<int>()));
        shard.RunAsCommand(static machine => machine.ApplyGiven("a", [new Drawn(2 * Limit), new Drawn(Limit)]));

        Assert.Null(Run(shard, new Sign('b')));
        Assert.Contains("the limit is", Run(shard, new Draw(100)), StringComparison.Ordinal);
        Assert.Null(Run(shard, new Undo()));
        Assert.Contains("the limit is", Run(shard, new Draw(100)), StringComparison.Ordinal);

        var picture = (Picture)shard.Ask(new AggregateQuery("a", new GetPicture())).Reply!;
        Assert.Equal((2 * Limit, 'b'), (Assert.Single(picture.Strokes).Length, picture.Initial));
    }

    [Fact]
    public void Large_state_is_serialized_for_few_of_its_commands()
    {
        var shard = ShardOf(Props.Create<Sketch>());
        Assert.Null(Run(shard, new Draw(Limit / 2)));
        var before = _serializations;

        for (var i = 0; i < 100; i++)
            Assert.Null(Run(shard, new Draw(10)));

        Assert.InRange(before, 1, int.MaxValue);
        Assert.InRange(_serializations - before, 0, 5);
    }

    private static string? Run(InMemoryShard shard, object command) => shard.Run(new AggregateCommand("a", command)).WhyNot;

    private InMemoryShard ShardOf(Props aggregate) =>
        new(one.System, aggregate, new ShardOptions { MaxStateBytes = Limit }) { Decides = true };

    public sealed record Lines(ImmutableList<string> All)
    {
        [OnSerializing]
        internal void Count(StreamingContext context) => _serializations += All.IsEmpty ? 0 : 1;
    }

    public sealed class Sketch : Aggregate<Lines>
    {
        public Sketch()
            : base(new Lines([]))
        {
            Command<Draw>((_, draw) => Persist(new Drawn(draw.Letters)));
            Event<Drawn>((lines, drawn) => new Lines(lines.All.Add(Picture.StrokeOf(drawn.Letters))));
        }
    }
}

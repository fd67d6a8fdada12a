using System.Text;
using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Handovers;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>In the replay of logged commands, event handlers change a mutable state in place.</summary>
public sealed class MutableStateTests
{
    [Fact]
    public void Snapshot_that_is_being_written_omits_later_commands()
    {
        using var system = ActorSystem.Create("mutable", "akka.loglevel = OFF");
        var shard = new LoggedShard(system, Props.Create<Diary>(), 1, maxActive: 1000);
        var ids = Enumerable.Range(0, 200).Select(static number => $"diary-{number}").ToList();
        ids.ForEach(id => shard.Run(id, new Line("earlier")));

        var stored = new StringBuilder();
        foreach (var part in shard.Inner.Copy.Declared.Take(one => shard.Inner.Encode(one!)))
        {
            stored.Append(Encoding.Latin1.GetString(part));
            ids.ForEach(id => shard.Run(id, new Line("later")));
        }

        Assert.Equal(ids.Count, stored.ToString().AsSpan().Count("earlier"));
        Assert.DoesNotContain("later", stored.ToString(), StringComparison.Ordinal);
    }

    internal sealed record Line(string Text);

    internal sealed record Pages(List<string> Lines);

    internal sealed class Diary : Aggregate<Pages>
    {
        public Diary()
            : base(new Pages([]))
        {
            Command<Line>((_, line) => Persist(line));
            Event<Line>((state, line) =>
            {
                state.Lines.Add(line.Text);
                return state;
            });
        }
    }
}

using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Hosting;
using Akka.Smr.StateMachines.Snapshots;
using Xunit;

namespace Akka.Smr.Tests.StateMachines;

[Hazard(55)]
public sealed class RollbackLogTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(25)]
    [InlineData(40)]
    [InlineData(70)]
    public void Packed_commands_after_the_base_are_replayed_unchanged(int @base)
    {
        var log = new RollbackLog(new GroupSettings { Name = "g", NodeName = "n" });
        var entries = Enumerable.Range(1, 70)
            .Select(i => new Entry(new EntryId(new LogIndex(i), new Term(1)), EntryKind.Command, i, i, new byte[] { 0, (byte)i, 0 }))
            .ToArray();

        // Some commands have failed, some come from timers, and some have asked whether a timer is active.
        var done = entries.Where((_, i) => i % 4 != 1).Select((entry, i) =>
            (Entry: entry, new DoneCommand(i % 5 == 0 ? new byte[] { 99 } : entry.Payload[1..2], i % 7 == 0 ? [true] : null))).ToList();
        foreach (var (entry, command) in done)
            log.Add(entry, command);

        entries[30] = new Entry(entries[30].Id, EntryKind.Command, 0, 0, new byte[3]);
        log.Pack(new PackedEntries(entries.AsSpan(10..40)));
        log.Pack(new PackedEntries(entries.AsSpan(40..60)));
        log.Advance(new Checkpoint(new LogIndex(@base), []));

        Assert.Equal(done.Where(one => one.Entry.Index.Value > @base).Select(Describe), log.Since.Select(Describe));
        Assert.Equal(@base < 70, log.HasCommands);
        Assert.DoesNotContain(entries[44], log.Since.Select(one => one.Entry));
    }

    private static string Describe((Entry Entry, DoneCommand Command) done) =>
        $"{done.Entry} {done.Entry.Hash} {Convert.ToHexString(done.Command.Body.Span)} {done.Command.TimerAnswers?.Count}";
}

using System.Runtime.CompilerServices;
using Akka.Smr.Raft.Log;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Compares the retained log (§3.5), as a data structure, with a plain list.</summary>
public sealed class LogRules
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Log_behaves_like_a_list_and_its_slices_and_clones_never_change(int seed)
    {
        var random = new Random(seed);
        var log = new RaftLog(EntryId.Zero);
        var list = new List<Entry>();
        var kept = new List<(ReadOnlyMemory<Entry> Slice, Entry[] Copy)>();
        var term = 1L;
        for (var step = 0; step < 3000; step++)
        {
            switch (random.Next(8))
            {
                case < 4:
                    for (var count = random.Next(40); count > 0; count--)
                    {
                        term += random.Next(30) == 0 ? 1 : 0;
                        var entry = new Entry(
                            new EntryId(log.Last.Index.Next, new Term(term)), EntryKind.Command, step, 0, new byte[random.Next(5)]);
                        log.Append(entry);
                        list.Add(entry);
                    }

                    break;
                case 4 when log.Count > 0:
                    var from = new LogIndex(log.Base.Index.Value + 1 + random.NextInt64(log.Count));
                    log.TruncateFrom(from);
                    list.RemoveAll(entry => entry.Index >= from);
                    term++;
                    break;
                case 5 when log.Count > 0 && random.Next(5) == 0:
                    var upTo = new LogIndex(log.Base.Index.Value + 1 + random.NextInt64(log.Count));
                    log.CompactTo(upTo);
                    list.RemoveAll(entry => entry.Index <= upTo);
                    break;
                case 6 when log.Count > 0:
                    var slice = log.Slice(
                        new LogIndex(log.Base.Index.Value + 1 + random.NextInt64(log.Count)),
                        log.Last.Index,
                        random.Next(1, 2000),
                        long.MaxValue);
                    kept.Add((slice, slice.ToArray()));
                    break;
                case 7:
                    var clone = log.Clone();
                    clone.Append(new Entry(new EntryId(clone.Last.Index.Next, new Term(term)), EntryKind.Command, 0, 0, default));
                    break;
                default:
                    break;
            }

            Assert.Equal(list.Count, log.Count);
            Assert.Equal(list.Sum(entry => (long)entry.Size), log.Bytes);
            if (list.Count > 0)
            {
                var probe = list[random.Next(list.Count)];
                Assert.Same(probe, log[probe.Index]);
                Assert.Equal(list.Last(entry => entry.Term <= probe.Term).Id, log.LastWithTermAtMost(probe.Term, log.Last.Index));
            }
        }

        Assert.All(kept, pair => Assert.True(pair.Slice.Span.SequenceEqual(pair.Copy)));
    }

    [Fact]
    public void Packed_log_has_the_same_entries_through_compaction_and_truncation()
    {
        var (log, list, random) = (new RaftLog(EntryId.Zero), new List<Entry>(), new Random(1));
        Grow(4500);
        log.PackBefore(new LogIndex(4400));
        var (clone, slice, original) = (log.Clone(), All(log), list.ToArray());
        Assert.Equal(4095, log.PackedAfter(new LogIndex(3071))!.Last.Value);
        Assert.Null(log.PackedAfter(new LogIndex(4095)));

        log.CompactTo(new LogIndex(1500));
        log.TruncateFrom(new LogIndex(3500));
        list = list[1500..3499];
        Grow(2000);
        log.PackBefore(log.Last.Index);

        Assert.Equal(1501, log.PackedAfter(LogIndex.Zero)!.First.Value);
        Assert.Equal(list.Sum(entry => (long)entry.Size), log.Bytes);
        Assert.Equal(log.Bytes, log.BytesUpTo(log.Last.Index));
        AssertSame(list, All(log));
        AssertSame(list[100..102], log.Slice(list[100].Index, log.Last.Index, 10, list[100].Size + list[101].Size));
        AssertSame(original, slice);
        AssertSame(original, All(clone));

        void Grow(int count)
        {
            for (var i = 0; i < count; i++)
            {
                var payload = new byte[random.Next(4) * random.Next(800)];
                random.NextBytes(payload);
                var id = new EntryId(log.Last.Index.Next, new Term(log.Last.Term.Value + random.Next(101) / 100));
                var entry = new Entry(id, i % 2 == 0 ? EntryKind.Command : EntryKind.Receipt, i, -i, payload);
                list.Add(i % 9 == 0 ? entry.Stripped() : entry);
                log.Append(list[^1]);
            }
        }

        static ReadOnlyMemory<Entry> All(RaftLog log) => log.Slice(log.Base.Index.Next, log.Last.Index, int.MaxValue, long.MaxValue);

        static void AssertSame(IEnumerable<Entry> expected, ReadOnlyMemory<Entry> actual) => Assert.Equal(
            expected.Select(entry => (entry.Hash, entry.IsStripped, true)),
            actual.ToArray().Select(entry => (entry.Hash, entry.IsStripped, entry.IsSound)));
    }

    [Fact]
    public void Compacted_entries_are_garbage_collected()
    {
        var log = new RaftLog(EntryId.Zero);
        var entries = Fill(log, 100);

        log.CompactTo(new LogIndex(60));

        GC.Collect();
        Assert.Equal(Enumerable.Range(60, 40), Enumerable.Range(0, 100).Where(i => entries[i].IsAlive));
        Assert.Equal(40, log.Count);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static List<WeakReference> Fill(RaftLog log, int count)
    {
        var entries = new List<WeakReference>();
        for (var i = 1; i <= count; i++)
        {
            var entry = new Entry(new EntryId(new LogIndex(i), new Term(1)), EntryKind.Command, 0, 0, new byte[10]);
            log.Append(entry);
            entries.Add(new WeakReference(entry));
        }

        return entries;
    }

    [Fact]
    [Hazard("44a")]
    public void Entry_round_trips_and_corruption_is_detected()
    {
        var entry = new Entry(new EntryId(new LogIndex(7), new Term(3)), EntryKind.Command, 11, 12, new byte[] { 1, 2, 3, 4, 5 });
        var bytes = new byte[EntryCodec.SizeOf(entry) + 3];
        Assert.Equal(EntryCodec.SizeOf(entry), EntryCodec.Write(entry, bytes));

        var read = EntryCodec.TryRead(bytes, out var consumed)!;
        Assert.Equal(EntryCodec.SizeOf(entry), consumed);
        Assert.Equal(
            (entry.Id, entry.Kind, entry.ClusterTimeTicks, entry.UtcTicks, entry.Hash),
            (read.Id, read.Kind, read.ClusterTimeTicks, read.UtcTicks, read.Hash));
        Assert.Equal(entry.Payload.ToArray(), read.Payload.ToArray());
        for (var place = 0; place < consumed; place++)
        {
            var damaged = (byte[])bytes.Clone();
            damaged[place] ^= 0x10;
            Assert.Null(EntryCodec.TryRead(damaged, out _));
        }

        for (var length = 0; length < consumed; length++)
            Assert.Null(EntryCodec.TryRead(bytes.AsMemory(0, length), out _));
    }
}

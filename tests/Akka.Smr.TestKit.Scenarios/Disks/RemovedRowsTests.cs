using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Disks;

/// <summary>Scans skip the spans that earlier scans have found empty.</summary>
public sealed class RemovedRowsTests : IDisposable
{
    private readonly TableFiles _files = new(new MemoryTableStorage(), new GroupSettings { Name = "rows" }, default, default);
    private readonly TableRows _rows = new() { IsReadOnly = false };
    private int _checkpoints;

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [InlineData(true, true, false)]
    [InlineData(false, false, true)]
    public void Taking_a_job_allocates_the_same_after_ten_times_the_jobs(bool descending, bool removesRanges, bool isOneCommand)
    {
        // The jobs are in the file, so that each one that a scan visits is copied.
        for (var number = 0; number < 2400; number++)
            _rows.Put(KeyOf(2 * number), [1]);
        _rows.Accept();
        Write(_rows.Freeze());

        Take(100);
        var early = Take(100);
        Take(2000);
        Assert.InRange(Take(100), 0, 2 * early);

        long Take(int jobs)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (; jobs > 0; jobs--)
            {
                var key = _rows.Scan([], [255], limit: 1, descending)[0].Key;
                if (removesRanges)
                    _rows.RemoveRange(key, KeyRange.After(key));
                else
                    _rows.Remove(key);
                if (!isOneCommand)
                    _rows.Accept();
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void Scan_visits_few_removals_in_a_queue_that_each_job_leaves_empty()
    {
        var (spans, queue, visits) = (new EmptySpans(), new SortedSet<int>(), 0);
        for (var job = 0; job < 1000; job++)
        {
            queue.Add(job);
            spans.OnPut(KeyOf(job), changes: job);
            Assert.Equal([job], spans.Scan(KeyRange.All, descending: false, part => Read(part, live: job)).Take(1).Select(NumberOf));
            Assert.Empty(spans.Scan(KeyRange.All, descending: false, part => Read(part, live: -1)));
        }

        Assert.InRange(visits, 2000, 3000);

        IEnumerable<TableRow> Read(KeyRange part, int live)
        {
            foreach (var number in queue.GetViewBetween(part.From is [var high, var low, ..] ? (high << 8) | low : 0, 1000))
            {
                if (KeyRange.Compare(KeyOf(number), part.From) < 0)
                    continue;
                visits++;
                yield return number == live ? TableRow.Create(KeySpace.Rows, KeyOf(number), []) : TableRow.Removal(KeyOf(number));
            }
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Scans_match_a_model_through_rollbacks_and_checkpoints(int seed)
    {
        const int Keys = 300;
        var random = new Random(seed);
        SortedDictionary<int, byte> accepted = [], current = [], inFile = [], frozenRows = [];
        HashSet<int> pending = [];
        TableLayer? frozen = null;
        for (var step = 0; step < 4000; step++)
        {
            var (key, value) = (random.Next(Keys), (byte)step);
            var run = Enumerable.Range(key, random.Next(1, 50)).ToList();
            switch (random.Next(100))
            {
                case < 15:
                    foreach (var one in run.Take(random.Next(4) == 0 ? run.Count : 1))
                        Change(one, () => _rows.Put(KeyOf(one), [value]), value);
                    break;
                case < 25:
                    run.ForEach(one => Change(one, () => _rows.Remove(KeyOf(one)), null));
                    break;
                case < 28:
                    run.ForEach(one => Change(one, () => _rows.RemoveRange(KeyOf(one), KeyRange.After(KeyOf(one))), null));
                    break;
                case < 30:
                    run.ForEach(one => Change(one, () => _rows.RemoveRange(KeyOf(key), KeyOf(one + 1)), null));
                    break;
                case < 38:
                    _rows.PutUnbuffered(KeyOf(key), [value], index: 0);
                    accepted[key] = value;
                    if (!pending.Contains(key))
                        current[key] = value;
                    break;
                case < 44:
                    _rows.Accept();
                    (accepted, pending) = (new(current), []);
                    break;
                case < 46:
                    _rows.Discard();
                    (current, pending) = (new(accepted), []);
                    break;
                case 46 when frozen is null:
                    (frozen, frozenRows) = (_rows.Freeze(), new(accepted));
                    break;
                case 47 when frozen is not null:
                    Write(frozen);
                    (frozen, inFile) = (null, frozenRows);
                    break;
                case 48 when _checkpoints > 0 && random.Next(5) == 0:
                    _rows.Reset(_files.View);
                    (frozen, accepted, current, pending) = (null, new(inFile), new(inFile), []);
                    break;
                default:
                    AssertScan(random.Next(2) * key, random.Next(2) == 0 ? 2 * Keys : key + random.Next(Keys));
                    break;
            }
        }

        void Change(int key, Action change, byte? value)
        {
            change();
            pending.Add(key);
            if (value is { } put)
                current[key] = put;
            else
                current.Remove(key);
        }

        void AssertScan(int from, int to)
        {
            var (descending, limit) = (random.Next(2) == 0, random.Next(2) == 0 ? 1 : random.Next(1, Keys));
            var expected = current.Where(row => row.Key >= from && row.Key < to).Select(static row => (row.Key, row.Value));
            Assert.Equal(
                (descending ? expected.Reverse() : expected).Take(limit),
                _rows.Scan(KeyOf(from), KeyOf(to), limit, descending).Select(static row => (NumberOf(row), row.Value.Span[0])));
        }
    }

    private static byte[] KeyOf(int number) => [(byte)(number >> 8), (byte)number];

    private static int NumberOf(TableRow row) => (row.Key[0] << 8) | row.Key[1];

    private void Write(TableLayer frozen)
    {
        var at = new EntryId(new LogIndex(++_checkpoints), new Term(1));
        _files.Write(new TableCheckpoint(0, at, frozen, [1]) { IsFirst = _checkpoints == 1 });
        _rows.Release();
        _rows.OnCheckpointWritten(_files.View);
    }
}

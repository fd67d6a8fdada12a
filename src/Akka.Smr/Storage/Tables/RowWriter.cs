using System.Runtime.InteropServices;

namespace Akka.Smr.Storage.Tables;

/// <summary>Learns of each row that is stored, and of each that is removed or replaced.</summary>
internal delegate void RowObserver(TableRow row, bool isAdded);

/// <summary>
/// Applies changes to the rows inside a transaction, and keeps their sum. Ascending new keys that have no stored key between them form a
/// run, as appended rows do. The neighbours of a run are verified once, instead of for each row; see <see cref="KeySpaces"/>.
/// </summary>
internal sealed class RowWriter(ITableWriter file, RowSum sum, RowObserver? observer = null)
{
    private const int MaxUnwrittenBytes = 64 << 10;

    private readonly List<(byte[] Key, byte[] Value)> _unwritten = [];
    private int _unwrittenBytes;

    // The keys of the current run include the key space. The successor is the stored key after the run.
    private byte[] _first = [];
    private byte[] _last = [];
    private byte[] _successor = [];
    private int _count;

    public void Apply(in TableChange change)
    {
        if (change.Range is null && !change.Row.IsRemoval)
        {
            Put(change.Row);
            return;
        }

        EndRun();
        var range = change.Range ?? new KeyRange(change.Row.Key, KeyRange.After(change.Row.Key));
        var before = sum.Count;
        foreach (var row in file.Scan(KeySpace.Rows, range, expected: change.Range is null ? 1 : int.MaxValue))
            Count(row, isAdded: false);
        if (sum.Count < before)
            file.Remove(KeySpace.Rows, range);
    }

    /// <summary>Completes the checks, and returns the new sum.</summary>
    public RowSum Finish()
    {
        EndRun();
        return sum;
    }

    private void Put(in TableRow row)
    {
        byte[] key = [(byte)KeySpace.Rows, .. row.Key];
        Count(row, isAdded: true);
        if (_count == 0 || KeyRange.Compare(key, _last) <= 0 || KeyRange.Compare(key, _successor) >= 0)
        {
            EndRun();
            if (Seek(key) is { } replaced)
            {
                Count(row with { Stored = replaced }, isAdded: false);
                file.Put(key, row.Stored);
                return;
            }
        }

        _unwritten.Add((_last = key, row.Stored));
        _count++;
        if ((_unwrittenBytes += key.Length + row.Stored.Length) >= MaxUnwrittenBytes)
            AddUnwritten();
    }

    private void Count(in TableRow row, bool isAdded)
    {
        sum = isAdded ? sum.With(row) : sum.Without(row);
        observer?.Invoke(row, isAdded);
    }

    private void AddUnwritten()
    {
        file.Add(CollectionsMarshal.AsSpan(_unwritten));
        _unwritten.Clear();
        _unwrittenBytes = 0;
    }

    /// <summary>Returns the stored bytes of a key. If there are none, it begins a run.</summary>
    private byte[]? Seek(byte[] sought)
    {
        byte[]? found = null;
        (_first, _successor) = (sought, KeyRange.End);
        file.Visit(sought, descending: false, (key, stored) =>
        {
            KeySpaces.Verify(key, stored);
            if (key.SequenceEqual(sought))
                found = stored.ToArray();
            else
                _successor = key.ToArray();
            return false;
        });
        return found;
    }

    /// <summary>Reads the run backwards, and then its predecessor. A corrupt key elsewhere may have misled one of the insertions.</summary>
    private void EndRun()
    {
        if (_count == 0)
            return;
        AddUnwritten();
        var (left, isInPlace) = (_count, true);
        file.Visit(KeyRange.After(_last), descending: true, (key, stored) =>
        {
            KeySpaces.Verify(key, stored);
            isInPlace &= (left != _count || key.SequenceEqual(_last)) && (left != 1 || key.SequenceEqual(_first));
            return left-- > 0;
        });
        if (!isInPlace || left > 0)
            throw new InvalidDataException("The keys of the rows are out of order.");
        _count = 0;
    }
}

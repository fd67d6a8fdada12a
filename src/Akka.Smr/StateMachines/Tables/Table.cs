using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Storage.Tables;
using Google.Protobuf;

namespace Akka.Smr.StateMachines;

/// <summary>
/// An ordered table of a <see cref="TableStateMachine"/>. Use it only inside handlers. Values are stored serialized, so each read returns a
/// new object, and a change to that object takes effect only when it is stored again.
/// </summary>
/// <typeparam name="TKey">
/// <c>string</c> (in ordinal order), <c>long</c>, <c>int</c>, <c>Guid</c>, <c>DateOnly</c>, <c>byte[]</c>, or a value tuple of these.
/// </typeparam>
/// <typeparam name="TValue">Any type that the actor system can serialize. A <c>byte[]</c> is stored as it is.</typeparam>
public sealed class Table<TKey, TValue> : IDeclaredTable
    where TKey : notnull
{
    private readonly MachineDefinition _definition;
    private readonly Akka.Serialization.Serialization _serialization;
    private readonly KeyCodec _keys = KeyCodec.For(typeof(TKey));
    private readonly ValueCodec _values;
    private readonly ArrayBufferWriter<byte> _scratch = new();
    private readonly SortedList<int, Func<ReadOnlyMemory<byte>, TValue>> _conversions = [];
    private readonly List<Type> _valueTypes = [typeof(TValue)];

    // The keys of a table start with its name and a zero. A row outside of that range records the key type.
    private readonly byte[] _first;
    private readonly byte[] _end;
    private readonly byte[] _typeKey;

    // The generation of the rows in which the key type is known to be recorded.
    private int _recordedIn = -1;

    internal Table(string name, MachineDefinition definition, Akka.Serialization.Serialization serialization)
    {
        (Name, _definition, _serialization) = (name, definition, serialization);
        _values = new ValueCodec(serialization, typeof(TValue));
        var bytes = Encoding.UTF8.GetBytes(name);
        (_first, _end, _typeKey) = ([.. bytes, 0], [.. bytes, 1], [0, .. bytes]);
    }

    /// <summary>The name under which the rows are stored.</summary>
    public string Name { get; }

    string IDeclaredTable.KeyType => _keys.Signature;

    IReadOnlyList<Type> IDeclaredTable.ValueTypes => _valueTypes;

    private TableRows Rows
    {
        get
        {
            HandlerStep.RequireTables();
            var rows = _definition.Rows!;
            if (_recordedIn != rows.Generation)
                CheckKeyType(rows);
            return rows;
        }
    }

    /// <summary>Gets the value of a key, or adds or replaces its row.</summary>
    /// <exception cref="KeyNotFoundException">The table has no such key.</exception>
    /// <exception cref="InvalidOperationException">A query sets the value, or the value would lose content in serialization.</exception>
    public TValue this[TKey key]
    {
        get => TryGet(key, out var value) ? value : throw new KeyNotFoundException($"The table \"{Name}\" has no key {key}.");
        set
        {
            var rows = Rows;
            var bytes = Encode(key);
            Put(rows, bytes, _values.Encode(value));
            rows.Changes?.OnPut(bytes, value, typeof(TValue), _serialization);
        }
    }

    /// <summary>Returns the value of a key, or the default value of its type if the table has no such key.</summary>
    public TValue? Get(TKey key) => TryGet(key, out var value) ? value : default;

    /// <summary>Gets the value of a key. Returns false if the table has no such key.</summary>
    public bool TryGet(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        var row = Rows.Find(Encode(key));
        value = row is null ? default : ValueOf(row.Value);
        return row is not null;
    }

    /// <summary>Returns true if the table has a key.</summary>
    public bool Contains(TKey key) => Rows.Find(Encode(key)) is not null;

    /// <summary>Removes a row. Returns false if the table had no such key.</summary>
    public bool Remove(TKey key)
    {
        HandlerStep.RequireApply("change a table");
        var (rows, bytes) = (Rows, Encode(key));
        if (rows.Find(bytes) is null && !rows.IsReadOnly)
            return false;
        rows.Remove(bytes);
        return true;
    }

    /// <summary>Removes all rows of a range. The command does not read them, so its duration does not depend on their number.</summary>
    public void RemoveRange(TKey from, TKey toExclusive) => Rows.RemoveRange(Encode(from), Encode(toExclusive));

    /// <summary>Removes all rows, like <see cref="RemoveRange"/>.</summary>
    public void Clear() => Rows.RemoveRange(_first, _end);

    /// <summary>Returns the first rows of the table, in key order.</summary>
    public IReadOnlyList<KeyValuePair<TKey, TValue>> Range(int limit) => Read(_first, _end, limit, descending: false);

    /// <summary>Returns the first rows of the table for <c>Range(default, limit)</c>, including those with zero or negative keys.</summary>
    [OverloadResolutionPriority(1)]
    public IReadOnlyList<KeyValuePair<TKey, TValue>> Range(TableStart after, int limit) => Range(limit);

    /// <summary>Returns the rows after a key, in key order. To read the next page, pass the last key of this one.</summary>
    /// <param name="after">The key after which the rows start; null for the start of the table. Zero is a key like any other.</param>
    /// <param name="limit">The maximum number of rows.</param>
    public IReadOnlyList<KeyValuePair<TKey, TValue>> Range(TKey? after, int limit) =>
        Read(after is null ? _first : KeyRange.After(Encode(after)), _end, limit, descending: false);

    /// <summary>Returns the rows of a range.</summary>
    /// <param name="fromInclusive">The lowest key.</param>
    /// <param name="toExclusive">The bound above the highest key.</param>
    /// <param name="limit">The maximum number of rows.</param>
    /// <param name="descending">True to start with the highest key.</param>
    public IReadOnlyList<KeyValuePair<TKey, TValue>> Scan(TKey fromInclusive, TKey toExclusive, int limit, bool descending = false) =>
        Read(Encode(fromInclusive), Encode(toExclusive), limit, descending);

    /// <summary>
    /// Declares how to read the rows that earlier versions of the state machine wrote. A row is converted each time it is read, until a
    /// command stores it again, so keep the declaration for as long as such rows may exist. Call this in the constructor.
    /// </summary>
    /// <param name="upToVersion">The last version that wrote the old values. The lowest declaration that covers a row applies.</param>
    /// <param name="convert">Returns the current value.</param>
    /// <returns>This table.</returns>
    public Table<TKey, TValue> Upgrade<TOld>(int upToVersion, Func<TOld, TValue> convert)
    {
        ArgumentNullException.ThrowIfNull(convert);
        _definition.ThrowIfClosed();
        if (upToVersion < 1 || upToVersion >= _definition.Since || _conversions.ContainsKey(upToVersion))
        {
            throw new ArgumentOutOfRangeException(
                nameof(upToVersion),
                $"The table \"{Name}\" declares an upgrade from version {upToVersion}. Declare each version once, and only versions from 1 "
                + $"and below {_definition.Since}, the first that this class implements. See [StateMachineVersion].");
        }

        var old = new ValueCodec(_serialization, typeof(TOld));
        _conversions.Add(upToVersion, bytes => convert((TOld)Decode(old, bytes)!));
        _valueTypes.Add(typeof(TOld));
        return this;
    }

    IEnumerable<KeyValuePair<object, object?>> IDeclaredTable.All()
    {
        const int PageRows = 256;
        for (var page = Range(PageRows); page.Count > 0; page = Range(page[^1].Key, PageRows))
        {
            foreach (var (key, value) in page)
                yield return new KeyValuePair<object, object?>(key, value);
        }
    }

    /// <summary>Returns the first rows of a range. The row that reaches <paramref name="maxBytes"/> is the last.</summary>
    internal KeyValuePair<TKey, TValue>[] ScanBytes(TKey fromInclusive, TKey toExclusive, int limit, long maxBytes) =>
        Read(Encode(fromInclusive), Encode(toExclusive), limit, descending: false, maxBytes);

    /// <summary>For a table of byte arrays without upgrades: parses a value without copying it. A missing one is an empty message.</summary>
    internal T Parse<T>(TKey key, MessageParser<T> parser)
        where T : IMessage<T> => parser.ParseFrom(Rows.Find(Encode(key)) is { } row ? row.Value.Span[1..] : []);

    /// <summary>For a table of byte arrays in a Raft group: stores the bytes of a message without an intermediate array.</summary>
    internal void Put(TKey key, IMessage message)
    {
        var length = 1 + message.CalculateSize();
        var value = ArrayPool<byte>.Shared.Rent(length);
        value[0] = ValueCodec.OfBytes;
        message.WriteTo(value.AsSpan(1..length));
        Put(Rows, Encode(key), value.AsSpan(..length));
        ArrayPool<byte>.Shared.Return(value);
    }

    private void Put(TableRows rows, byte[] key, ReadOnlySpan<byte> value)
    {
        rows.Put(key, value);
        if (_recordedIn != rows.Generation)
            rows.Put(_typeKey, Encoding.UTF8.GetBytes(_keys.Signature));
    }

    private KeyValuePair<TKey, TValue>[] Read(byte[] from, byte[] to, int limit, bool descending, long maxBytes = long.MaxValue)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(limit);
        var rows = Rows.Scan(from, to, limit, descending, maxBytes);
        var pairs = new KeyValuePair<TKey, TValue>[rows.Count];
        for (var i = 0; i < pairs.Length; i++)
        {
            ReadOnlySpan<byte> key = rows[i].Key.AsSpan(_first.Length);
            pairs[i] = new KeyValuePair<TKey, TValue>((TKey)_keys.Read(ref key), ValueOf(rows[i]));
        }

        return pairs;
    }

    private byte[] Encode(TKey key)
    {
        HandlerStep.RequireTables();
        _scratch.ResetWrittenCount();
        _scratch.Write(_first);
        _keys.Write(key, _scratch);
        return _scratch.WrittenSpan.ToArray();
    }

    private TValue ValueOf(in TableRow row)
    {
        for (var i = 0; i < _conversions.Count; i++)
        {
            if (row.Version <= _conversions.GetKeyAtIndex(i))
                return _conversions.GetValueAtIndex(i)(row.Value);
        }

        return (TValue)Decode(_values, row.Value)!;
    }

    private object? Decode(ValueCodec codec, ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return codec.Decode(bytes);
        }
        catch (UnreadablePartException unreadable)
        {
            throw Unreadable(
                $"A row of the table \"{Name}\" cannot be read: {unreadable.Message} Revert the change to the type, declare its old name "
                + "with [FormerName], or convert the old values with the table's Upgrade method.");
        }
    }

    private void CheckKeyType(TableRows rows)
    {
        if (rows.Find(_typeKey) is not { } row)
            return;
        if (Encoding.UTF8.GetString(row.Value.Span) is var stored && stored != _keys.Signature)
        {
            throw Unreadable(
                $"The table \"{Name}\" has keys of type {stored}, but is declared with {_keys.Signature}. Declare it with {stored} again, "
                + "and keep the state machine's version. To change the key type, copy the rows to a table with another name.");
        }

        if (!rows.IsPending(_typeKey))
            _recordedIn = rows.Generation;
    }

    /// <summary>Replicas with other code may read the row. So a query fails, but a command stops this replica.</summary>
    private Exception Unreadable(string message)
    {
        var rows = _definition.Rows!;
        rows.Reads?.HasUnreadableRow = true;
        return rows.IsReadOnly ? new InvalidOperationException(message) : rows.Stop(new UnknownCommandException(message));
    }
}

/// <summary>A table whose types the caller does not know.</summary>
internal interface IDeclaredTable
{
    string Name { get; }

    /// <summary>The name of the key type, as it is stored.</summary>
    string KeyType { get; }

    /// <summary>The type of the values, followed by the earlier types that the table converts.</summary>
    IReadOnlyList<Type> ValueTypes { get; }

    /// <summary>Deserializes all rows, in key order.</summary>
    IEnumerable<KeyValuePair<object, object?>> All();
}

using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;

namespace Akka.Smr.Storage.Tables;

/// <summary>Table files as sorted maps in memory, for simulations and for groups whose journal is also in memory.</summary>
internal sealed class MemoryTableStorage : ITableStorage, IExtension
{
    private readonly ConcurrentDictionary<string, Content> _files = new(StringComparer.Ordinal);

    /// <summary>Called before each read. It throws to simulate a fault.</summary>
    public Action? BeforeRead { get; set; }

    /// <summary>Called before each commit, renaming and deletion. It throws to simulate a fault.</summary>
    public Action? BeforeChange { get; set; }

    public IReadOnlyList<string> List() => [.. _files.Keys.Order(StringComparer.Ordinal)];

    public ITableFile Open(string name, long cacheBytes) => new OpenFile(this, _files.GetOrAdd(name, static _ => new Content()));

    public void Replace(string from, string to)
    {
        Delete(to);
        BeforeChange?.Invoke();
        _files[to] = _files.TryRemove(from, out var content) ? content : throw new FileNotFoundException($"There is no file {from}.");
    }

    public void Delete(string name)
    {
        if (!_files.ContainsKey(name))
            return;
        BeforeChange?.Invoke();
        _files.TryRemove(name, out _);
    }

    public void Clear() => _files.Clear();

    private void Visit(ImmutableSortedSet<Item> items, ReadOnlySpan<byte> start, bool descending, EntryVisitor visit)
    {
        BeforeRead?.Invoke();
        var found = items.IndexOf(Item.At(start));
        var at = (found >= 0 ? found : ~found) - (descending ? 1 : 0);
        while (at >= 0 && at < items.Count && items[at] is var item && visit(item.Key, item.Value))
            at += descending ? -1 : 1;
    }

    private sealed record Item(byte[] Key, byte[] Value) : IComparable<Item>
    {
        public static Item At(ReadOnlySpan<byte> key) => new(key.ToArray(), []);

        public int CompareTo(Item? other) => KeyRange.Compare(Key, other!.Key);
    }

    private sealed class Content
    {
        private volatile ImmutableSortedSet<Item> _items = [];

        public ImmutableSortedSet<Item> Items
        {
            get => _items;
            set => _items = value;
        }
    }

    private sealed class OpenFile(MemoryTableStorage storage, Content content) : ITableFile
    {
        private volatile bool _isClosed;

        public ImmutableSortedSet<Item> Items => _isClosed ? throw new IOException("The table file is closed.") : content.Items;

        public void Visit(ReadOnlySpan<byte> start, bool descending, EntryVisitor visit) => Visit(Items, start, descending, visit);

        public void Visit(ImmutableSortedSet<Item> items, ReadOnlySpan<byte> start, bool descending, EntryVisitor visit) =>
            storage.Visit(items, start, descending, visit);

        public void Write(Action<ITableWriter> write)
        {
            var items = Items.ToBuilder();
            write(new Transaction(this, items));
            storage.BeforeChange?.Invoke();
            content.Items = items.ToImmutable();
        }

        public bool HasRemovedValues => false;

        public void Scrub()
        {
        }

        public ITableView OpenView() => new View(this);

        public void Dispose() => _isClosed = true;
    }

    private sealed class Transaction(OpenFile file, ImmutableSortedSet<Item>.Builder items) : ITableWriter
    {
        public void Visit(ReadOnlySpan<byte> start, bool descending, EntryVisitor visit) =>
            file.Visit(items.ToImmutable(), start, descending, visit);

        public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            var item = new Item(key.ToArray(), value.ToArray());
            items.Remove(item);
            items.Add(item);
        }

        public void RemoveRange(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive)
        {
            var at = items.IndexOf(Item.At(from));
            for (at = at >= 0 ? at : ~at; at < items.Count && KeyRange.Compare(items[at].Key, toExclusive) < 0;)
                items.Remove(items[at]);
        }
    }

    private sealed class View(OpenFile file) : ITableView
    {
        private ImmutableSortedSet<Item>? _seen;

        public void Visit(ReadOnlySpan<byte> start, bool descending, EntryVisitor visit)
        {
            var current = file.Items;
            file.Visit(_seen ??= current, start, descending, visit);
        }

        public void Release() => _seen = null;

        public void Dispose() => Release();
    }
}

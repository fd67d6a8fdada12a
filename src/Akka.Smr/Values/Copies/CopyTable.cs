using System.Buffers;
using System.Runtime.CompilerServices;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Copies;

/// <summary>
/// The objects that one <see cref="StateCopy"/> has reached, with their clones and the references between them. Its arrays are pooled,
/// because they are larger than the copy itself.
/// </summary>
internal sealed class CopyTable : IDisposable
{
    public const int None = -1;

    // Comparing this many references is faster than giving a new object its identity hash code.
    private const int MaxUnindexedNodes = 16;

    private Node[] _nodes = [];

    // For each node, a linked list of the nodes that refer to it.
    private (int Owner, int Next)[] _references = [];
    private int _referenceCount;
    private int[] _marked = [];

    // Empty, or a hash table with linear probing that is at most half full. A slot holds the index of a node, or None.
    private int[] _slots = [];
    private int _slotCount;

    public int Count { get; private set; }

    /// <summary>The number of marks. Lowering it removes the latest ones.</summary>
    public int Marks { get; set; }

    /// <summary>The nodes in the order in which they were added. The span is valid until the next one is.</summary>
    public Span<Node> Nodes => _nodes.AsSpan(0, Count);

    /// <summary>Records that a node, or <see cref="None"/>, refers to an object. Returns the index of the object's node.</summary>
    public int Add(object value, TypeModel model, bool isStorage, int owner)
    {
        var index = IndexOf(value, out var slot);
        if (index == None)
        {
            index = Count++;
            At(ref _nodes, index) = new Node { Original = value, Model = model, IsStorage = isStorage, FirstReference = None };
            if (2 * Count <= _slotCount)
                _slots[slot] = index;
            else if (Count > MaxUnindexedNodes)
                Reindex();
        }

        if (owner != None)
        {
            At(ref _references, _referenceCount) = (owner, _nodes[index].FirstReference);
            _nodes[index].FirstReference = _referenceCount++;
        }

        return index;
    }

    /// <summary>Marks a node that must be cloned.</summary>
    public void Mark(int index) => At(ref _marked, Marks++) = index;

    /// <summary>Clones the marked nodes, and all from which one of them is reachable.</summary>
    public void CloneMarked()
    {
        for (var next = 0; next < Marks; next++)
        {
            ref var node = ref _nodes[_marked[next]];
            if (node.Clone is not null)
                continue;
            node.Clone = TypeModel.ShallowCopy(node.Original);
            for (var reference = node.FirstReference; reference != None; reference = _references[reference].Next)
            {
                if (_nodes[_references[reference].Owner].Clone is null)
                    Mark(_references[reference].Owner);
            }
        }
    }

    /// <summary>Returns the clone of an object, or the object if it has none.</summary>
    public object CloneOf(object value) => IndexOf(value, out _) is var index and not None ? _nodes[index].Clone ?? value : value;

    public void Dispose()
    {
        Nodes.Clear();
        Return(ref _nodes);
        Return(ref _references);
        Return(ref _marked);
        Return(ref _slots);
        (Count, Marks, _referenceCount, _slotCount) = (0, 0, 0, 0);
    }

    private static ref T At<T>(ref T[] array, int index)
    {
        if (index == array.Length)
            Grow(ref array);
        return ref array[index];
    }

    private static void Grow<T>(ref T[] array)
    {
        var larger = ArrayPool<T>.Shared.Rent(Math.Max(4 * array.Length, MaxUnindexedNodes));
        array.CopyTo(larger, 0);
        if (RuntimeHelpers.IsReferenceOrContainsReferences<T>())
            Array.Clear(array);
        Return(ref array);
        array = larger;
    }

    private static void Return<T>(ref T[] array)
    {
        if (array.Length > 0)
            ArrayPool<T>.Shared.Return(array);
        array = [];
    }

    /// <summary>Finds the node of an object. Without one, the slot is the place for it.</summary>
    private int IndexOf(object value, out int slot)
    {
        slot = 0;
        if (_slotCount == 0)
        {
            var index = Count - 1;
            while (index != None && !ReferenceEquals(_nodes[index].Original, value))
                index--;
            return index;
        }

        slot = RuntimeHelpers.GetHashCode(value) & (_slotCount - 1);
        while (_slots[slot] != None && !ReferenceEquals(_nodes[_slots[slot]].Original, value))
            slot = (slot + 1) & (_slotCount - 1);
        return _slots[slot];
    }

    private void Reindex()
    {
        Return(ref _slots);
        _slotCount = 4 * Math.Max(_slotCount, 2 * MaxUnindexedNodes);
        _slots = ArrayPool<int>.Shared.Rent(_slotCount);
        _slots.AsSpan(0, _slotCount).Fill(None);
        for (var index = 0; index < Count; index++)
        {
            _ = IndexOf(_nodes[index].Original, out var slot);
            _slots[slot] = index;
        }
    }

    /// <summary>An object of the original.</summary>
    internal struct Node
    {
        public object Original;
        public TypeModel Model;
        public object? Clone;
        public int FirstReference;

        /// <summary>True for a node or array of an immutable collection.</summary>
        public bool IsStorage;
    }
}

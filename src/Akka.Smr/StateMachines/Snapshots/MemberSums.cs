using System.Collections;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>
/// Hashes the objects of a snapshot into one sum for each path of members. A snapshot may list, chunk or encode the items of a dictionary
/// in hash order, so the sums ignore bytes and the order of parts, items and words. A path includes the declared types, so two builds can
/// compare the paths that both have. Blocks store the sums: a changed algorithm needs other paths.
/// </summary>
/// <param name="json">The serializer of libraries' values.</param>
/// <param name="isGraph">
/// True for a cyclic or very deep state. Each object is then visited once, and equal values count once, because a restored replica may have
/// copies where another shares an object.
/// </param>
internal sealed class MemberSums(JsonSerializer json, bool isGraph)
{
    private const int MaxDepth = 128;
    private const int MaxRecursions = 1 << 20;

    private readonly List<Node> _nodes = [];
    private readonly Dictionary<(TypeModel, Node), Node> _storedForms = [];
    private readonly Queue<(object Value, Layout Layout)> _linked = [];
    private readonly HashSet<(Node, ulong)> _counted = [];

    // Covers which values belong to which dictionary key, for keys that are not scalars.
    private readonly Node _keyed = new(0, null);

    // The hash of such keys above the current value; zero for none.
    private ulong _compositeKey;

    // The sum of all counted hashes. Its growth during the visit of a key is the hash of that key.
    private ulong _total;
    private int _recursions;
    private bool _isAbandoned;

    /// <summary>Returns the sums by path. Throws for a cycle that consists only of collections and structs.</summary>
    public static Dictionary<ulong, ulong> Of(DeclaredSnapshot snapshot, JsonSerializer json)
    {
        var walk = new MemberSums(json, isGraph: false).Walk(snapshot);
        if (walk._isAbandoned)
            walk = new MemberSums(json, isGraph: true).Walk(snapshot);
        return walk._isAbandoned
            ? throw new InvalidOperationException("The snapshot's collections or structs are nested too deeply. Declare a Digest.")
            : walk._nodes.AggregateBy(static node => node.Path, 0UL, static (sum, node) => sum + node.Sum).ToDictionary();
    }

    private static ulong PathOf(ulong parent, string name, Type declared) =>
        Fingerprint.Append(parent, Fingerprint.OfText($"{name}:{KnownTypes.NameOf(declared)}") + EnumsIn(declared));

    // Another build may number the values differently.
    private static ulong EnumsIn(Type type) => type.IsEnum ? TypeModel.Of(type).FingerprintPlan.OwnShape
        : type.IsArray ? EnumsIn(type.GetElementType()!)
        : type.GenericTypeArguments.Aggregate(0UL, static (sum, argument) => sum + EnumsIn(argument));

    private MemberSums Walk(DeclaredSnapshot snapshot)
    {
        var root = Add(PathOf(isGraph ? 2UL : 1, "", snapshot.PartType));
        VisitItems(snapshot.TakeWithOriginals(static _ => []).Select(static taken => taken.Part), root, key: 0, depth: 0);
        while (_linked.TryDequeue(out var next))
            VisitMembers(next.Value, next.Layout, next.Layout.At, key: 0, depth: 0);

        // Any member may be part of a key or its value, so only builds with the same members compare this sum.
        _keyed.Path = _nodes.Select(static node => node.Path).Distinct().Aggregate(0UL, static (sum, path) => sum + Fingerprint.Mix(path));
        if (_keyed.Sum != 0)
            _nodes.Add(_keyed);
        return this;
    }

    private void Count(Node node, ulong hash)
    {
        if (hash == 0)
            return;
        AddToSum(node, hash);
        var placed = Fingerprint.Append(node.InitialPath, hash);
        _total += placed;
        if (_compositeKey != 0)
            AddToSum(_keyed, Fingerprint.Append(_compositeKey, placed));
    }

    private void AddToSum(Node node, ulong hash) => node.Sum += !isGraph || _counted.Add((node, hash)) ? hash : 0;

    private Node Add(ulong path, Layout? owner = null)
    {
        _nodes.Add(new Node(path, owner));
        return _nodes[^1];
    }

    /// <summary>Adds a value that is stored under a dictionary's key. Returns its hash, which is zero for a collection.</summary>
    private (ulong Scalar, ulong Composite) Visit(object? value, Node node, ulong key, int depth)
    {
        _isAbandoned |= depth > MaxDepth || _recursions > MaxRecursions;
        if (value is null || _isAbandoned)
            return default;
        var model = node.LastModel = node.LastModel?.For(value) ?? TypeModel.Of(value.GetType());
        if (model.Kind == TypeKind.Scalar)
        {
            var hash = ItemsHash.OfItem(value is string text ? HashWords(text) : Fingerprint.OfScalar(value));
            Count(node, Fingerprint.Append(key, hash));
            return (hash, 0);
        }

        if (model.Kind == TypeKind.Collection && model.Collection.ItemType != typeof(byte))
            VisitItems(model.Collection.Items(value), node, key, depth);
        else if (model.Kind == TypeKind.Composite && !model.FingerprintPlan.IsOpaque)
            return (0, VisitMembers(value, node.Layouts.GetValueOrDefault(model) ?? Meet(model, node), node, key, depth));
        else if (DocumentContent.AppliesTo(value))
            Visit(DocumentContent.Of(value).Content, node, key, depth + 1);
        else if (model.Kind == TypeKind.LibraryValue && value is not Exception)
            Visit(LibraryContent.StoredForm(value, model, json), StoredFormOf(model, node), key, depth + 1);
        return default;
    }

    // Another version of the library may store the type differently.
    private Node StoredFormOf(TypeModel model, Node node) => _storedForms.GetValueOrDefault((model, node))
        ?? (_storedForms[(model, node)] = Add(PathOf(node.Path, LibraryContent.Describe(model.Type, json), model.Type)));

    private void VisitItems(IEnumerable items, Node node, ulong key, int depth)
    {
        foreach (var item in items)
        {
            // The number of chunks may differ, so only the existence of an item counts.
            node.Sum += node.Items is null ? 1UL : 0;
            Visit(item, node.Items ??= Add(Fingerprint.Append(node.Path, 1), node.Owner), key, depth + 1);
        }
    }

    private ulong VisitMembers(object value, Layout layout, Node node, ulong key, int depth)
    {
        if (isGraph && layout.At != node && value is not ValueType)
        {
            if (layout.Linked.Add(value))
                _linked.Enqueue((value, layout));
            return 0;
        }

        _recursions += layout.At != node ? 1 : 0;
        var (row, nested) = (layout.Members.Count == 0 ? 1UL : 0, 0UL);
        var (outerKey, totalBefore) = (_compositeKey, _total);
        foreach (var (member, child) in layout.Members)
        {
            var (scalar, composite) = Visit(member.Get(value), child, key, depth + 1);
            nested = Fingerprint.Append(nested, composite);
            if (scalar != 0)
                (row, key) = (Fingerprint.Append(row, scalar), layout.IsPair ? Fingerprint.Append(key, scalar) : key);
            else if (layout.IsPair)
                _compositeKey = Fingerprint.Append(outerKey, _total - totalBefore);
        }

        _compositeKey = outerKey;
        Count(layout.Rows!, row == 0 ? 0 : Fingerprint.Append(key, row));
        var whole = Fingerprint.Append(layout.Rows!.Path + row, nested);
        if (nested != 0)
            Count(layout.Nested!, Fingerprint.Append(key, whole));

        // The links of a recursive type may follow hash order.
        return layout.At == node ? whole : 0;
    }

    private Layout Meet(TypeModel model, Node node)
    {
        var (name, plan) = (HashedType.StoredNameOf(model.Type), model.FingerprintPlan);
        node.Sum += name;
        for (var outer = node.Owner; outer is not null; outer = outer.At.Owner)
        {
            if (outer.Model == model)
                return node.Layouts[model] = outer;
        }

        var (layout, path) = (new Layout(model, node), Fingerprint.Append(node.Path, name));
        foreach (var member in plan.Members.Concat(plan.StoredFields))
            layout.Members.Add((member, Add(PathOf(path, member.Name, member.Type), layout)));
        layout.Rows = Add(layout.Members.Aggregate(path, static (all, member) => Fingerprint.Append(all, member.Node.Path)));
        for (var outer = node.Owner; outer is not null; outer = outer.At.Owner)
            (outer.Nested ??= Add(outer.Rows!.Path)).Path += layout.Rows.Path;
        return node.Layouts[model] = layout;
    }

    private static ulong HashWords(ReadOnlySpan<char> text)
    {
        var sum = 0UL;
        foreach (var word in text.SplitAny(" \t\r\n,;|&\"[]{}<>"))
            sum += ItemsHash.OfItem(ScalarContent.OfText(text[word]).Exact);
        return sum;
    }

    /// <summary>All values at one path.</summary>
    private sealed class Node(ulong path, Layout? owner)
    {
        public ulong Path { get; set; } = path;

        public ulong InitialPath { get; } = path;

        public Layout? Owner => owner;

        public Dictionary<TypeModel, Layout> Layouts => field ??= [];

        public ulong Sum { get; set; }

        public Node? Items { get; set; }

        public TypeModel? LastModel { get; set; }
    }

    /// <summary>The objects of one type at a path, and those of the same type inside them.</summary>
    private sealed class Layout(TypeModel model, Node at)
    {
        public TypeModel Model { get; } = model;

        public Node At => at;

        public bool IsPair { get; } = KnownTypes.DefinitionOf(model.Type) == typeof(KeyValuePair<,>);

        public List<(StateMember Member, Node Node)> Members { get; } = [];

        public HashSet<object> Linked => field ??= new(ReferenceEqualityComparer.Instance);

        /// <summary>Covers which scalars belong to the same object.</summary>
        public Node? Rows { get; set; }

        /// <summary>Covers which nested objects belong to the same object. Its path depends on the members of all of them.</summary>
        public Node? Nested { get; set; }
    }
}

using System.Diagnostics.CodeAnalysis;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Copies;

/// <summary>Makes deep copies of object graphs, field by field. It is thread-safe and does not recurse along references.</summary>
[ExtensionApi]
internal static class StateCopy
{
    /// <summary>
    /// Returns a copy that shares no mutable object with the original. Immutable parts are shared, so an immutable graph is returned as it
    /// is, in constant time if its declared types prove it immutable. Other handles than delegates, and services
    /// (<see cref="KnownTypes"/>), are shared too, and so are members that hold a value of an enum-like class.
    /// </summary>
    /// <remarks>
    /// The copy's delegates act on the copy. A lambda is copied with the variables that it has captured. The target of any other delegate
    /// is copied if it is part of the graph or refers to it, and otherwise counts as a service. So is the comparer of a mutable object.
    /// </remarks>
    public static object? Of(object? state) => Of(state, out _);

    /// <inheritdoc cref="Of(object)" />
    /// <param name="state">The original.</param>
    /// <param name="isDetached">False if the copy contains a lazy sequence, which may still read the original through a service.</param>
    public static object? Of(object? state, out bool isDetached)
    {
        var copy = Copy(state, sharesDelegates: false, out var copier);
        isDetached = copier is not { HasIterator: true };
        return copy;
    }

    /// <inheritdoc cref="Of(object)" />
    /// <param name="state">The original.</param>
    /// <param name="sharesDelegates">True to copy as version 1.2.0 does, so that the copy's delegates still act on the original.</param>
    /// <param name="hasDelegates">True if the graph has a delegate whose target may change.</param>
    /// <param name="hasServices">True if a mutable graph has a service, such as a comparer, which may still act on the original.</param>
    public static object? Of(object? state, bool sharesDelegates, out bool hasDelegates, out bool hasServices)
    {
        var copy = Copy(state, sharesDelegates, out var copier);
        (hasDelegates, hasServices) = (copier is { HasDelegates: true }, copier is { HasServices: true } && !ReferenceEquals(copy, state));
        return copy;
    }

    /// <summary>Copies only the hashed collections and the objects that lead to them, and sorts each of those collections.</summary>
    public static object Sorted(object root, Action<object, TypeModel> sort)
    {
        using var table = new CopyTable();
        return new Copier(table, sharesDelegates: true, sort).Copy(root);
    }

    private static object? Copy(object? state, bool sharesDelegates, out Copier? copier)
    {
        copier = null;
        if (state is null || TypeModel.Of(state.GetType()).CopyPlan.NeedsNoCopy)
            return state;
        using var table = new CopyTable();
        return (copier = new Copier(table, sharesDelegates, sort: null)).Copy(state);
    }

    /// <summary>Finds the objects from which a mutable object is reachable, clones them, and redirects the clones' references.</summary>
    private sealed class Copier(CopyTable table, bool sharesDelegates, Action<object, TypeModel>? sort)
    {
        private const int None = CopyTable.None;

        // The objects of a cycle through a delegate can be created in no order, so the target is assigned afterwards.
        private static readonly StateMember Target = StateMember.Of(typeof(Delegate)).First(static field => field.Name == "_target");

        // Comparers, and the targets of delegates that are no closures. They are followed after all other objects are known.
        private List<(object Target, int Owner)>? _targets;

        // While such a target is followed: the number of those other objects, and whether it has led to one of them.
        private int _ownNodes = None;
        private bool _hasReachedOwnNode;

        public bool HasIterator { get; private set; }

        public bool HasDelegates { get; private set; }

        public bool HasServices { get; private set; }

        public object Copy(object root)
        {
            ReachAll(root, None);
            if (_targets is not null)
                FollowTargets(_targets);
            table.CloneMarked();

            var nodes = table.Nodes;
            if (HasDelegates)
                CombineDelegates(nodes);
            foreach (ref var node in nodes)
            {
                if (node.Clone is not null && !PlanOf(node.Model).IsLeaf)
                    Redirect(node.Clone, node.Model);
            }

            // Inner collections first: a key's hash code may depend on them.
            for (var i = nodes.Length - 1; i >= 0; i--)
            {
                if (nodes[i] is not { Clone: { } clone, Model: var model })
                    continue;
                if (PlanOf(model).HasOpenKeys)
                    model.Collection.Rehash(clone);
                else if (PlanOf(model).IsSorted)
                    sort!(clone, model);
            }

            return table.CloneOf(root);
        }

        private static bool HasConstantTarget(Delegate callback) => callback.HasSingleTarget
            && (callback.Target is not { } target
                || TypeModel.Of(target.GetType()) is { Kind: not TypeKind.Service, CopyPlan.NeedsNoCopy: true });

        private static bool HasConstantParts(object value, CopyPlan plan) =>
            Array.TrueForAll(plan.Comparers, member => IsConstantComparer(member.Get(value))) && Array.TrueForAll(
                plan.Fields,
                field => field.Member.Get(value) is not { } part
                    || (part is Delegate callback ? HasConstantTarget(callback) : TypeModel.Of(part.GetType()).CopyPlan.NeedsNoCopy));

        private static bool IsConstantComparer(object? comparer) => comparer is null || TypeModel.Of(comparer.GetType()).CopyPlan switch
        {
            { IsComparerAdapter: true } plan => HasConstantParts(comparer, plan),
            var plan => plan.NeedsNoCopy,
        };

        private CopyPlan PlanOf(TypeModel model) => sort is null ? model.CopyPlan : model.SortPlan;

        private bool HasOnlyImmutableItems(object collection, CollectionModel model)
        {
            foreach (var item in model.Items(collection))
            {
                if (item is not null && !PlanOf(model.Item.For(item)).NeedsNoCopy)
                    return false;
            }

            return true;
        }

        private void ReachAll(object value, int owner)
        {
            var next = table.Count;
            Reach(value, TypeModel.Of(value.GetType()), owner, isStorage: false);
            for (; next < table.Count; next++)
            {
                var node = table.Nodes[next];
                HasServices |= PlanOf(node.Model).HasServices;
                if (!PlanOf(node.Model).IsLeaf)
                    Inspect(node.Original, node.Model, next, node.IsStorage);
            }
        }

        private void FollowTargets(List<(object Target, int Owner)> targets)
        {
            _ownNodes = table.Count;
            foreach (var (target, owner) in targets)
            {
                var marks = table.Marks;
                _hasReachedOwnNode = false;
                ReachAll(target, owner);
                if (!_hasReachedOwnNode)
                    table.Marks = marks;
            }
        }

        private void Reach(object value, TypeModel model, int owner, bool isStorage)
        {
            var plan = PlanOf(model);
            if (plan.NeedsNoCopy || (plan.IsComparerAdapter && sharesDelegates) || (model.Type.IsArray && ((Array)value).Length == 0)
                || (owner != None && plan.IsNamedInstance(value) && !ReferenceEquals(value, table.Nodes[0].Original)))
                return;
            if (plan.IsDelegate || plan.IsLazy)
            {
                var isConstant = plan.IsLazy
                    ? !plan.CreatesMutableValue && HasConstantParts(value, plan)
                    : HasConstantTarget((Delegate)value);
                HasDelegates |= !isConstant;
                if (isConstant || sharesDelegates)
                    return;
            }

            var index = table.Add(value, model, isStorage, owner);
            HasIterator |= plan.IsIterator;
            _hasReachedOwnNode |= index < _ownNodes;
            var isMutable = plan.CreatesMutableValue || (plan.HasWritableFields && !plan.IsImmutableCollection && !isStorage);
            if (plan.IsSorted ? model.Collection.Count(value) > 1 : isMutable)
                table.Mark(index);
        }

        /// <summary>Reaches everything that an object, or a struct inside the object <paramref name="owner"/>, refers to.</summary>
        private void Inspect(object value, TypeModel model, int owner, bool isStorage)
        {
            var plan = PlanOf(model);
            if (plan.IsDelegate)
                InspectDelegate((Delegate)value, owner);
            if (plan.IsImmutableCollection && !isStorage && HasOnlyImmutableItems(value, model.Collection))
                return;
            foreach (var (member, holdsStorage) in plan.Fields)
                Follow(member.Get(value), member.Model, owner, holdsStorage && (isStorage || plan.IsImmutableCollection));
            foreach (var member in plan.Comparers)
                InspectComparer(member.Get(value), owner);
            if (!plan.HasOpenElements)
                return;
            var (objects, items, length) = (value as object?[], model.Collection, ((Array)value).Length);
            for (var i = 0; i < length; i++)
                Follow(objects is null ? items.ItemAt(value, i) : objects[i], items.Item, owner, isStorage: false);
        }

        private void InspectDelegate(Delegate callback, int owner)
        {
            if (!callback.HasSingleTarget)
            {
                foreach (var one in Delegate.EnumerateInvocationList(callback))
                    Reach(one, TypeModel.Of(one.GetType()), owner, isStorage: false);
            }
            else if (TypeModel.Of(callback.Target!.GetType()) is var model && (model.CopyPlan.IsClosure || _ownNodes != None))
            {
                Reach(callback.Target, model, owner, isStorage: false);
            }
            else
            {
                (_targets ??= []).Add((callback.Target, owner));
            }
        }

        private void InspectComparer(object? comparer, int owner)
        {
            if (IsConstantComparer(comparer))
                return;
            if (sharesDelegates)
                HasServices = true;
            else if (_ownNodes != None)
                Reach(comparer!, TypeModel.Of(comparer!.GetType()), owner, isStorage: false);
            else
                (_targets ??= []).Add((comparer!, owner));
        }

        private void Follow(object? value, TypeModel declared, int owner, bool isStorage)
        {
            if (value is null)
                return;
            if (declared.Type.IsValueType)
                Inspect(value, declared, owner, isStorage);
            else
                Reach(value, declared.For(value), owner, isStorage);
        }

        [SuppressMessage("Maintainability", "CA1517", Justification = "The loop writes to the nodes.")]
        private void CombineDelegates(Span<CopyTable.Node> nodes)
        {
            foreach (ref var node in nodes)
            {
                if (node.Clone is Delegate { HasSingleTarget: false } all)
                    node.Clone = Delegate.Combine(Array.ConvertAll(all.GetInvocationList(), one => (Delegate?)table.CloneOf(one)));
            }
        }

        private void Redirect(object clone, TypeModel model)
        {
            var plan = PlanOf(model);
            if (plan.IsDelegate && clone is Delegate { HasSingleTarget: true, Target: { } target })
                Target.Set(clone, table.CloneOf(target));
            foreach (var (member, _) in plan.Fields)
            {
                if (member.Get(clone) is { } value)
                    member.Set(clone, Redirected(value, member.Model));
            }

            foreach (var member in plan.Comparers)
            {
                if (!sharesDelegates && member.Get(clone) is { } comparer)
                    member.Set(clone, table.CloneOf(comparer));
            }

            if (plan.HasOpenElements)
                RedirectElements((Array)clone, model.Collection);
        }

        private void RedirectElements(Array clone, CollectionModel items)
        {
            var objects = clone as object?[];
            for (var i = 0; i < clone.Length; i++)
            {
                if (objects is null && items.ItemAt(clone, i) is { } item)
                    items.SetItem(clone, i, Redirected(item, items.Item));
                else if (objects?[i] is { } original)
                    objects[i] = table.CloneOf(original);
            }
        }

        private object Redirected(object value, TypeModel declared)
        {
            if (!declared.Type.IsValueType)
                return table.CloneOf(value);
            Redirect(value, declared);
            return value;
        }
    }
}

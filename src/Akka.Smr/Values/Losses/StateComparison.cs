using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Values.Code;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Losses;

/// <summary>
/// Compares an object with its deserialized copy, including private fields and comparers. It ignores the order of sets and dictionaries,
/// the types of collections, shared references, services (<see cref="KnownTypes"/>) and transient members. It is thread-safe.
/// </summary>
internal static class StateComparison
{
    private const string BindSerializer = "bind a serializer that stores it (akka.actor.serialization-bindings)";

    private const string ExceptionRemedy = $"Copy what you need from the exception into a record, or {BindSerializer}.";

    private const string ComparerRemedy =
        "A StringComparer, or a comparer class without fields that the JSON binder allows, is stored once all members and all listed nodes "
        + $"of a standby run version 1.2.0. Use one of those, apply the comparer in the owner's constructor, or {BindSerializer}.";

    /// <summary>Returns a sentence that names the first member that differs, or null if nothing is lost.</summary>
    public static string? FirstLoss(object? original, object? readBack) => Find(original, readBack)?.Description;

    /// <summary>Returns the first difference, or null. A difference in public members takes precedence.</summary>
    /// <param name="original">The object that was serialized.</param>
    /// <param name="readBack">Its deserialized copy.</param>
    /// <param name="rule">The differences that count.</param>
    /// <param name="warn">Receives each type with <see cref="LostReferences"/>, and the warning.</param>
    public static StateLoss? Find(
        object? original, object? readBack, ComparisonRule rule = ComparisonRule.State, Action<Type, string>? warn = null)
    {
        if (original is not null && readBack is not null && EvidentEquality.Holds(original, readBack))
            return null;
        var exceptions = new ExceptionDetails();
        var loss = Find(original, readBack, rule, exceptions, warn);

        // The loss in an exception may hide another.
        return loss is not null && exceptions.WereCompared
            ? Find(original, readBack, rule, exceptions: null, warn: null) ?? loss with { IsPrivate = true, IsOfException = true }
            : loss;
    }

    private static StateLoss? Find(
        object? original, object? readBack, ComparisonRule rule, ExceptionDetails? exceptions, Action<Type, string>? warn)
    {
        var root = new Step(null, null, 0, (original ?? readBack)?.GetType(), IsPrivate: false);
        var unfilled = new Walk(null, rule, fillsCaches: false, exceptions) { Warn = warn };
        var loss = unfilled.Run(original, readBack, root);

        // A private field that a getter computes on first use is a cache, even if it is not marked as one.
        return loss is { IsPrivate: true } && rule != ComparisonRule.WithoutCaches
            ? new Walk(null, rule, fillsCaches: true, exceptions).Run(original, readBack, root) ?? unfilled.LostHistory
            : loss;
    }

    /// <summary>Calls the public getters of an object, and returns the object.</summary>
    private static object FillCaches(object value, TypeModel model)
    {
        var methods = model.Type.GetProperties(BindingFlags.Instance | BindingFlags.Public)
            .Select(static property => property.GetGetMethod()).Where(static getter => getter?.GetParameters() is []);
        if (Array.Exists(model.Content, static member => member.Name.Contains("hash", StringComparison.OrdinalIgnoreCase)))
            methods = methods.Append(model.Type.GetMethod(nameof(GetHashCode), Type.EmptyTypes));
        foreach (var method in methods)
        {
            try
            {
                if (method?.IsDefined(typeof(CompilerGeneratedAttribute)) == false)
                    method.Invoke(value, null);
            }
            catch (Exception thrown) when (thrown is TargetInvocationException or NotSupportedException)
            {
                // A getter may be valid only in some states, or return a span.
            }
        }

        return value;
    }

    /// <summary>The last step of a path: a member of <paramref name="Owner"/>, an index, or -1 for an item without a position.</summary>
    private sealed record Step(Step? Parent, StateMember? Member, int Index, Type? Owner, bool IsPrivate)
    {
        private const int MaxShownSteps = 12;

        public Step To(StateMember member, Type owner) => new(this, member, 0, owner, IsPrivate || !member.IsPublic);

        public Step ToItem(int index) => new(this, null, index, null, IsPrivate);

        public StateLoss Loss(string problem) => Loss(
            $"does not survive serialization: {problem}",
            "Keep the content in a public property with a set or init accessor, or in a member with [JsonProperty], of a type that the "
            + $"serializer supports, or {BindSerializer}. If the member is only a cache, mark it [Transient]. {ConverterAdvice.Text}");

        public StateLoss Loss(string predicate, string remedy)
        {
            var (steps, root, last) = (new List<string>(), this, default(Step));
            for (; root.Parent is not null; root = root.Parent)
            {
                steps.Add(root.Member is { } member ? $".{member.Name}" : root.Index < 0 ? "[]" : $"[{root.Index}]");
                last ??= root.Owner is { } type && !KnownTypes.IsLibrary(type) ? root : null;
            }

            var path = KnownTypes.NameOf(root.Owner!) + (steps.Count > MaxShownSteps ? ".." : "")
                + string.Concat(steps.Take(MaxShownSteps).Reverse());
            var name = last is null ? KnownTypes.NameOf(root.Owner!) : $"{KnownTypes.NameOf(last.Owner!)}.{last.Member!.Name}";
            var where = last is null || ReferenceEquals(last.Parent, root) ? "" : $" The member is {name}.";
            return new StateLoss($"{path} {predicate}.{where}", remedy, IsPrivate) { Member = name };
        }
    }

    /// <summary>Records whether a walk has met an exception. A walk without this object skips the content of exceptions.</summary>
    private sealed class ExceptionDetails
    {
        public bool WereCompared { get; set; }
    }

    /// <summary>One comparison. A nested walk tests whether two items of unordered collections match.</summary>
    private sealed class Walk(Walk? outer, ComparisonRule rule, bool fillsCaches, ExceptionDetails? exceptions)
    {
        private static readonly EqualityComparer<byte[]> SameBytes = EqualityComparer<byte[]>.Create(
            static (one, other) => one?.GetType() == other?.GetType() && one.AsSpan().SequenceEqual(other));

        private readonly Queue<(object Original, object ReadBack, TypeModel Model, Step Path)> _pending = new();
        private readonly HashSet<Pair> _seen = [];
        private readonly Walk? _outer = outer;
        private StateLoss? _loss;

        public Action<Type, string>? Warn { get; init; }

        /// <summary>The first <see cref="RunningValue"/> that differs. Filling the caches could hide that.</summary>
        public StateLoss? LostHistory { get; private set; }

        // Version 1.1 stores such a row, and may apply the same entry.
        private bool HasCurrentRules => rule != ComparisonRule.Row || !PayloadSession.Rules.WritesAsEarlier;

        private bool IsDecided => _loss is not null && (!_loss.IsPrivate || _outer is not null);

        private bool IsMessage => rule is ComparisonRule.Output or ComparisonRule.Request;

        // A message may lose a comparer that nothing depends on, which must not hide the loss of a field.
        private bool IsPrivateLossSought => _loss is null || (IsMessage && _loss is { IsOfComparer: true, ChangesBehavior: false });

        public StateLoss? Run(object? original, object? readBack, Step path)
        {
            Compare(original, readBack, TypeModel.Of(typeof(object)), path);
            while (!IsDecided && _pending.TryDequeue(out var next))
            {
                if (next.Model.Kind == TypeKind.Collection)
                    CompareCollections(next.Original, next.ReadBack, next.Model, next.Path);
                if ((next.Original, next.ReadBack) is (Exception before, Exception after))
                    CompareLibraryProperties(before, after, next.Path);
                if (next.ReadBack.GetType() == next.Model.Type)
                    CompareMembers(next.Original, next.ReadBack, next.Model, next.Path);
            }

            return _loss;
        }

        private static bool IsEmpty(object value, TypeModel model) =>
            value is "" || (model.Kind == TypeKind.Collection && !model.Collection.Items(value).Cast<object?>().Any());

        // A binary state consists mostly of these, and a walk would record a path and a pair for each.
        private static bool HaveSameBlobs(object original, object readBack) =>
            original is byte[][] or List<byte[]> && readBack is byte[][] or List<byte[]>
            && ((IEnumerable<byte[]>)original).SequenceEqual((IEnumerable<byte[]>)readBack, SameBytes);

        private static ulong KeyHash(object? item) =>
            Fingerprint.OfValue(
                item is not null && KnownTypes.DefinitionOf(item.GetType()) == typeof(KeyValuePair<,>)
                    ? TypeModel.Of(item.GetType()).Content[0].Get(item)
                    : item);

        private static bool IsReset(object? before, object? after, TypeModel declared) => declared.Kind == TypeKind.Scalar
            ? !Equals(before, after)
            : before is not null && !IsEmpty(before, declared.For(before)) && (after is null || IsEmpty(after, declared.For(after)));

        private static bool IsLookupLost(StateMember member, object? before, object? after) => member.Private.Lookups is not []
            && IsReset(before, after, member.Model) && (member.Model.Kind != TypeKind.Scalar || Fingerprint.OfValue(after) == 0);

        /// <summary>True for private content that a converter of System.Text.Json is meant to store.</summary>
        private static bool IsLeftToConverter(StateMember member, TypeModel owner, Step path) =>
            (TextJsonAttributes.HasConverter(owner.Type) || TextJsonAttributes.HasConverter(path.Member?.Declaration))
            && ((member.Model.Kind == TypeKind.Scalar && member.Field.IsInitOnly)
                || !Array.Exists(owner.Content, static one => one.IsPublic));

        private void Report(StateLoss loss) =>
            _loss = IsPrivateLossSought || (_loss!.IsPrivate && (!loss.IsPrivate || loss.ChangesBehavior)) ? loss : _loss;

        private void Compare(object? original, object? readBack, TypeModel declared, Step path)
        {
            if (ReferenceEquals(original, readBack) || (path.IsPrivate && !IsPrivateLossSought))
                return;
            var model = declared.For((original ?? readBack)!);
            if (model.Kind == TypeKind.Service || declared.Kind == TypeKind.Service)
                return;
            if (original is null || readBack is null)
            {
                if (original is not null)
                    Report(path.Loss("it is read back as null"));
                else if (!IsEmpty(readBack!, model))
                    Report(path.Loss("it is null, but is read back with a value"));
                return;
            }

            // The fields of a memory also show the buffer of which it is a part.
            if ((original, readBack) is (ReadOnlyMemory<byte> bytes, ReadOnlyMemory<byte> readBytes)
                && !PayloadSession.Rules.PrecedesDomainValues && bytes.Span.SequenceEqual(readBytes.Span))
                return;

            // Serializing has run the iterator, and a second run may give other items or repeat its side effects.
            if (IsMessage && original is IEnumerator
                && model is { Kind: TypeKind.Collection, Collection.Item.PlainData.IsAlwaysCovered: true })
                return;
            var other = model.For(readBack);
            if (model.Kind != other.Kind || (model.Kind == TypeKind.Composite && model != other))
                Report(path.Loss($"it is a {KnownTypes.NameOf(model.Type)}, but is read back as a {KnownTypes.NameOf(other.Type)}"));
            else if (model.Kind is TypeKind.Composite or TypeKind.Collection)
                Enqueue(original, readBack, model, path);
            else if (!LibraryValues.AreEqual(original, readBack, model.Kind))
                Report(path.Loss("it is read back with another value"));
            else if (rule == ComparisonRule.Request && original is string text && !text.Equals(readBack))
                Report(path.Loss("does not survive serialization", Identifiers.Problem(text, "text") ?? ""));
            else if (model.Kind != TypeKind.Scalar && HasCurrentRules && rule != ComparisonRule.WithoutCaches)
                CompareDetails(original, readBack, model, path);
        }

        // These losses count as private, so that the settings can tolerate them. A message that reports a failure is never refused.
        private void CompareDetails(object original, object readBack, TypeModel model, Step path)
        {
            if (original is Exception)
            {
                if (exceptions is null)
                    return;
                exceptions.WereCompared = true;
            }

            var inside = path with { IsPrivate = true };
            if (!LibraryValues.HaveSameDetails(original, readBack, model.Kind))
            {
                Report(original is Exception
                    ? inside.Loss("is read back with another class, message, Data or inner exception", ExceptionRemedy)
                    : inside.Loss("it is read back with another value") with { ChangesBehavior = IsMessage && !path.IsPrivate });
            }
            else if ((original, readBack) is (Exception before, Exception after))
            {
                if ((before.InnerException is null) != (after.InnerException is null))
                    Report(inside.Loss("does not keep its inner exception when it is serialized", ExceptionRemedy));
                Compare(before.InnerException, after.InnerException, model, inside);
                Enqueue(original, readBack, model, inside);
            }
        }

        private void CompareLibraryProperties(Exception original, Exception readBack, Step path)
        {
            foreach (var (name, before, after) in LibraryValues.DetailsOf(original, readBack))
            {
                if (new Walk(this, rule, fillsCaches, exceptions).Run(before, after, path) is not null)
                    Report(path.Loss($"does not keep its {name} when it is serialized", ExceptionRemedy));
            }
        }

        private void Enqueue(object original, object readBack, TypeModel model, Step path)
        {
            if (!model.Type.IsValueType)
            {
                var pair = new Pair(original, readBack);
                for (var walk = _outer; walk is not null; walk = walk._outer)
                {
                    if (walk._seen.Contains(pair))
                        return;
                }

                if (!_seen.Add(pair))
                    return;
            }

            _pending.Enqueue((original, readBack, model, path));
        }

        private void CompareMembers(object original, object readBack, TypeModel model, Step path)
        {
            if (Warn is not null && model.LostReferences is { ArePossible: true } lost && lost.Describe(original, readBack) is { } warning)
                Warn(model.Type, warning);
            if (fillsCaches && Array.Exists(model.Content, static member => !member.IsPublic) && !KnownTypes.IsLibrary(model.Type))
                (original, readBack) = (FillCaches(TypeModel.ShallowCopy(original), model), FillCaches(readBack, model));
            foreach (var member in model.Content)
            {
                var (before, after) = (member.Get(original), member.Get(readBack));
                if (EvidentEquality.AreSame(before, after, member.Model)
                    || (!member.IsPublic && IsCache(member.Private, original, readBack)))
                    continue;
                var step = path.To(member, model.Type);
                if (!member.IsPublic && HasCurrentRules && member.Private.IsRunning && IsReset(before, after, member.Model))
                    LostHistory ??= step.Loss("it depends on earlier values, and is read back without them");
                if (fillsCaches && IsMessage && !member.IsPublic && IsLeftToConverter(member, model, path))
                    step = step with { IsPrivate = path.IsPrivate };
                if (fillsCaches && IsMessage && !member.IsPublic && member.Private.ChangedView(original, readBack) is { } view)
                    Report(step.Loss($"{view} is read back with another value") with { IsPrivate = path.IsPrivate });
                else if (IsMessage && !path.IsPrivate && step.IsPrivate && IsLookupLost(member, before, after))
                    Report(step.Loss($"{member.Private.Lookups[0]}() reads it, and it is read back unset") with { ChangesBehavior = true });
                else
                    Compare(before, after, member.Model, step);
            }
        }

        private bool IsCache(PrivateField field, object original, object readBack) => rule == ComparisonRule.WithoutCaches
            ? field.IsFilledOnUse
            : fillsCaches && rule != ComparisonRule.Row && field.IsCacheIn(original, readBack);

        private void CompareCollections(object original, object readBack, TypeModel model, Step path)
        {
            var (left, right) = (model.Collection, model.For(readBack).Collection);
            if (left.HasSameScalars(original, readBack) || HaveSameBlobs(original, readBack))
                return;
            List<object?> before = [.. left.Items(original).Cast<object?>()], after = [.. right.Items(readBack).Cast<object?>()];
            if (before.Count != after.Count)
            {
                Report(path.Loss($"it has {before.Count} {(before.Count == 1 ? "item" : "items")}, but is read back with {after.Count}"));
                return;
            }

            CompareComparers(left.CustomComparer(original), right.CustomComparer(readBack), right, path);
            if (HasCurrentRules)
                CompareComparers(left.SecondaryComparer(original), right.SecondaryComparer(readBack), right, path);
            var isOrdered = left.Order != ItemOrder.None && !right.IsSet;
            if (!isOrdered && before.Count > 1)
                Align(before, after, path.ToItem(-1));
            for (var i = 0; i < before.Count && !IsDecided; i++)
            {
                if (!EvidentEquality.AreSame(before[i], after[i], left.Item))
                    Compare(before[i], after[i], left.Item, path.ToItem(isOrdered ? i : -1));
            }
        }

        private void CompareComparers(object? comparer, object? restored, CollectionModel readAs, Step path)
        {
            var needsEquality = comparer is StringComparer && (KnownTypes.IsLibrary(comparer.GetType()) || !HasCurrentRules);
            if (Equals(comparer, restored)
                || (comparer?.GetType() == restored?.GetType() && !needsEquality && !OwnersComparers.IsOther(restored!, comparer!)))
                return;

            // A sorted dictionary in a read-only wrapper is read back as an unsorted one, with the same order.
            var isVisible = IsMessage && !path.IsPrivate && readAs.IsSet && restored is null && !StringComparer.Ordinal.Equals(comparer);
            var loss = path.Loss("loses its comparer when it is serialized", ComparerRemedy);
            Report(loss with { IsPrivate = true, IsOfComparer = true, ChangesBehavior = isVisible });
        }

        /// <summary>
        /// Reorders the items of two unordered collections so that counterparts have the same index. The collections' own lookup cannot
        /// find them, because keys may be compared by reference.
        /// </summary>
        private void Align(List<object?> before, List<object?> after, Step path)
        {
            var candidates = after.GroupBy(KeyHash).ToDictionary(static group => group.Key, static group => new LinkedList<object?>(group));
            var (unmatched, searches) = (new List<int>(), RuntimeHelpers.TryEnsureSufficientExecutionStack());
            for (var i = 0; i < before.Count; i++)
            {
                if (candidates.TryGetValue(KeyHash(before[i]), out var similar) && similar.Count > 0)
                    after[i] = Take(similar, before[i]);
                else
                    unmatched.Add(i);
            }

            var rest = new LinkedList<object?>(candidates.Values.SelectMany(static items => items));
            foreach (var i in unmatched)
                after[i] = Take(rest, before[i]);

            object? Take(LinkedList<object?> items, object? wanted)
            {
                var match = items.First;
                while (searches && items.Count > 1 && match is not null
                    && new Walk(this, rule, fillsCaches, exceptions).Run(wanted, match.Value, path) is not null)
                    match = match.Next;

                // One item without a counterpart proves a loss. Searching for the others would take quadratic time.
                searches &= match is not null;
                match ??= items.First!;
                items.Remove(match);
                return match.Value;
            }
        }
    }

    private readonly record struct Pair(object Original, object ReadBack)
    {
        public bool Equals(Pair other) => ReferenceEquals(Original, other.Original) && ReferenceEquals(ReadBack, other.ReadBack);

        public override int GetHashCode() => RuntimeHelpers.GetHashCode(Original) ^ RuntimeHelpers.GetHashCode(ReadBack);
    }
}

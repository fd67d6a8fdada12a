using System.Collections;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Losses;

/// <summary>
/// Recognizes equal small trees of objects, lists and scalars, as most events are, without the paths and tables of a
/// <see cref="StateComparison"/>. False means that the comparison must decide.
/// </summary>
internal static class EvidentEquality
{
    private const int MaxDepth = 8;

    // A shared object is visited once for each reference to it, so the work needs a limit.
    private const int MaxObjects = 1024;

    public static bool Holds(object original, object readBack)
    {
        var budget = MaxObjects;
        return AreEqual(original, readBack, TypeModel.Of(original.GetType()), depth: 0, ref budget);
    }

    /// <summary>True for the same instance, and for equal scalars.</summary>
    public static bool AreSame(object? original, object? readBack, TypeModel declared) => ReferenceEquals(original, readBack)
        || (declared.Kind == TypeKind.Scalar && original is not null && original.Equals(readBack)
            && (original is not DateTimeOffset time || time.EqualsExact((DateTimeOffset)readBack)));

    private static bool AreEqual(object? original, object? readBack, TypeModel declared, int depth, ref int budget)
    {
        if (AreSame(original, readBack, declared))
            return true;
        if (original is null || readBack is null || depth == MaxDepth || --budget < 0)
            return false;
        var model = declared.For(original);
        if (model.Kind == TypeKind.Collection && model.PlainData.IsList && model.For(readBack).PlainData.IsList)
            return HaveEqualItems((IList)original, (IList)readBack, model, depth, ref budget);
        var hasOnlyMembersLeft = readBack.GetType() == model.Type && (model.Kind == TypeKind.Composite
            || (model.Kind == TypeKind.Collection && model.Collection.HasSameScalars(original, readBack)));
        if (!hasOnlyMembersLeft || model.LostReferences.ArePossible)
            return false;
        foreach (var member in model.Content)
        {
            if (!AreEqual(member.Get(original), member.Get(readBack), member.Model, depth + 1, ref budget))
                return false;
        }

        return true;
    }

    private static bool HaveEqualItems(IList original, IList readBack, TypeModel model, int depth, ref int budget)
    {
        if (model.Collection.HasSameScalars(original, readBack))
            return true;
        var count = model.Collection.Count(original);
        if (count > budget || count != model.For(readBack).Collection.Count(readBack))
            return false;
        for (var i = 0; i < count; i++)
        {
            if (!AreEqual(original[i], readBack[i], model.Collection.Item, depth + 1, ref budget))
                return false;
        }

        return true;
    }
}

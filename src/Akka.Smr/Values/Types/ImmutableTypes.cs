namespace Akka.Smr.Values.Types;

/// <summary>Decides from a type alone that none of its instances can change.</summary>
/// <param name="readsOutside">Returns true if the code of a type may read something outside its instance.</param>
internal sealed class ImmutableTypes(Predicate<Type> readsOutside)
{
    // Ends the inspection of recursive types.
    private const int MaxDepth = 6;

    public static bool HasReadOnlyFields(Type type) => !type.IsArray && StateMember.FieldsOf(type).All(static field => field.IsInitOnly);

    /// <summary>Returns true if all instances of exactly this type are deeply immutable. A struct changes only with its holder.</summary>
    public bool IsImmutable(Type type, int depth = MaxDepth)
    {
        if (HasOtherSource(type))
            return false;
        if (KnownTypes.IsScalar(type) || type == typeof(Google.Protobuf.ByteString))
            return true;
        if (KnownTypes.IsHandle(type))
            return !type.IsAssignableTo(typeof(Delegate)) && !type.IsAssignableTo(typeof(Exception));
        return depth > 0 && (KnownTypes.IsImmutableCollection(type)
            ? !TypeModel.Of(type).Collection.IsSet && HasImmutableItems(type, depth)
            : (type.IsValueType || HasReadOnlyFields(type))
                && StateMember.FieldsOf(type).All(field => HoldsImmutable(field.FieldType, depth - 1)));
    }

    public bool HasImmutableItems(Type collection, int depth = MaxDepth) =>
        HoldsImmutable(KnownTypes.Implemented(collection, typeof(IEnumerable<>))!.GenericTypeArguments[0], depth - 1);

    /// <summary>Returns true if every value of a variable of this type is deeply immutable.</summary>
    public bool HoldsImmutable(Type declared, int depth = MaxDepth) => declared.IsSealed && IsImmutable(declared, depth);

    /// <summary>Returns true if the content of an instance may change while its fields do not.</summary>
    public bool HasOtherSource(Type type) => KnownTypes.HasHiddenMemory(type) || readsOutside(type);
}

using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Values.Types;

/// <summary>
/// Recognizes values that survive the JSON format by construction, so that they need not be read back: scalars, common collections, and
/// types with only public auto-properties whose constructor only assigns them. A type is analyzed once. A value is inspected only where its
/// declared types leave a choice, as an interface or an unsealed class does.
/// </summary>
internal sealed class PlainData
{
    private const int MaxDepth = 16;
    private const BindingFlags AnyInstance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Type?[] Lists = [typeof(List<>), typeof(ImmutableList<>), typeof(ImmutableArray<>)];

    private static readonly Type?[] Sets =
        [typeof(HashSet<>), typeof(ImmutableHashSet<>), typeof(Dictionary<,>), typeof(ImmutableDictionary<,>)];

    private static readonly Type[] Keys = [typeof(string), typeof(int), typeof(long), typeof(Guid)];

    private readonly TypeModel _model;
    private readonly bool _isPlain;
    private readonly bool _hasOpenItems;
    private readonly StateMember[] _openMembers;

    public PlainData(TypeModel model)
    {
        (_model, _isPlain, IsOwn) = (model, IsPlain(model), KnownTypes.IsOwn(model.Type));
        IsList = _isPlain && model is { Kind: TypeKind.Collection, Collection.IsSet: false } && model.Type.IsAssignableTo(typeof(IList));
        var closed = new Dictionary<TypeModel, bool>();
        _hasOpenItems = _isPlain && model.Kind == TypeKind.Collection && !IsClosed(model.Collection.Item, closed);
        _openMembers = _isPlain ? [.. model.Content.Where(member => !IsClosed(member.Model, closed))] : [];
    }

    /// <summary>The cached result of <see cref="KnownTypes.IsOwn"/>.</summary>
    public bool IsOwn { get; }

    /// <summary>True for an array or list of .NET, whose only content is its items.</summary>
    public bool IsList { get; }

    /// <summary>True for a scalar, and for a plain type whose members need no inspection.</summary>
    public bool IsAlwaysCovered => _isPlain && _model.Kind != TypeKind.Collection && _openMembers.Length == 0;

    /// <summary>Returns true if a value of this type loses nothing, apart from unpaired surrogates. False means that it may.</summary>
    public bool Covers(object value, int depth = 0)
    {
        if (!_isPlain || depth > MaxDepth || (_model.Kind == TypeKind.Collection && !CoversItems(value, depth)))
            return false;
        foreach (var member in _openMembers)
        {
            if (member.Get(value) is { } part && !member.Model.For(part).PlainData.Covers(part, depth + 1))
                return false;
        }

        return true;
    }

    /// <summary>Returns true if every value that is declared as this type is plain.</summary>
    private static bool IsClosed(TypeModel model, Dictionary<TypeModel, bool> known, int depth = 0)
    {
        // A recursive type finds its own provisional entry.
        if (!known.TryAdd(model, false))
            return known[model];
        return known[model] = depth < MaxDepth && model.Type.IsSealed && IsPlain(model)
            && Array.TrueForAll(model.Content, member => IsClosed(member.Model, known, depth + 1))
            && (model.Kind != TypeKind.Collection || (!model.Collection.IsSet && IsClosed(model.Collection.Item, known, depth + 1)));
    }

    private static bool IsPlain(TypeModel model)
    {
        var (type, definition) = (model.Type, KnownTypes.DefinitionOf(model.Type));
        return model.Kind switch
        {
            TypeKind.Scalar => type.IsEnum
                ? HasNoMarks(type) && type.GetFields().All(HasNoMarks)
                : type != typeof(nint) && type != typeof(nuint),
            TypeKind.Handle => type.IsAssignableTo(typeof(IActorRef)),
            TypeKind.Collection => type.IsSZArray || Lists.Contains(definition) || IsCollectionExpression(type)
                || (Sets.Contains(definition) && Keys.Contains(type.GenericTypeArguments[0])),
            TypeKind.Composite => definition == typeof(KeyValuePair<,>) || (HasOnlyAutoProperties(model) && HasPlainConstructor(type)),
            _ => false,
        };
    }

    private static bool IsCollectionExpression(Type type) => type.Name.StartsWith("<>z__ReadOnly", StringComparison.Ordinal);

    private static bool HasNoMarks(MemberInfo member) => member.CustomAttributes.All(IsIrrelevant);

    private static bool IsIrrelevant(CustomAttributeData mark) => mark.AttributeType == typeof(FlagsAttribute)
        || mark.AttributeType.Namespace is "System.Runtime.CompilerServices" or "System.Runtime.InteropServices" or "System.Diagnostics"
            or "System.Diagnostics.CodeAnalysis";

    /// <summary>Excludes all that changes how Json.NET treats a type: attributes, callbacks, interfaces and naming conventions.</summary>
    private static bool HasOnlyAutoProperties(TypeModel model)
    {
        var type = model.Type;
        var levels = TypeHierarchy.Of(type).Where(static level => level != typeof(object) && level != typeof(ValueType))
            .Concat(type.GetInterfaces().Where(static each => KnownTypes.DefinitionOf(each) != typeof(IEquatable<>)));
        var properties = type.GetProperties(BindingFlags.Instance | BindingFlags.Public);
        return type != typeof(object) && levels.All(static level => !KnownTypes.IsLibrary(level) && HasNoMarks(level)
                && level.GetMembers(AnyInstance | BindingFlags.DeclaredOnly).All(static member => member is Type || IsOrdinary(member)))
            && Array.TrueForAll(model.Content, static member => member.IsPublic && !member.Field.IsPublic)
            && model.Content.DistinctBy(static member => member.Name, StringComparer.OrdinalIgnoreCase).Count() == model.Content.Length
            && Array.TrueForAll(properties, property => Array.Exists(model.Content, member => member.Name == property.Name)
                ? property.GetAccessors(nonPublic: true).All(static accessor => accessor.IsDefined(typeof(CompilerGeneratedAttribute)))
                : !property.CanWrite);

        static bool IsOrdinary(MemberInfo member) => HasNoMarks(member)
            && !member.Name.StartsWith("ShouldSerialize", StringComparison.Ordinal)
            && !member.Name.EndsWith("Specified", StringComparison.Ordinal);
    }

    private static bool HasPlainConstructor(Type type)
    {
        var constructors = type.GetConstructors(AnyInstance)
            .Where(static each => each.IsPublic || !each.IsDefined(typeof(CompilerGeneratedAttribute))).ToList();
        return constructors is [{ IsPublic: true } only] && OnlyAssigns(only);
    }

    /// <summary>Returns true if a constructor stores each argument in the property of the same name, and does nothing else.</summary>
    private static bool OnlyAssigns(ConstructorInfo constructor)
    {
        // Every property is assigned after a constructor without parameters.
        var parameters = constructor.GetParameters();
        if (parameters.Length == 0)
            return true;
        ReadOnlySpan<Instruction> code = MethodCode.Of(constructor)?.ToArray();
        foreach (var parameter in parameters)
        {
            if (code is not [{ Argument: 0 }, var load, { Member: FieldInfo field } store, .. var rest]
                || store.Code != OpCodes.Stfld || load.Argument != parameter.Position + 1 || field.FieldType != parameter.ParameterType
                || field.Name != $"<{parameter.Name}>k__BackingField" || !parameter.CustomAttributes.All(IsIrrelevant))
            {
                return false;
            }

            code = rest;
        }

        // What remains is the return, after the base constructor of a class.
        return code is [_] || (code is [{ Argument: 0 }, { Member: ConstructorInfo parent }, _]
            && (parent.DeclaringType == typeof(object) || MethodCode.Of(parent) is [_, { Member.DeclaringType.BaseType: null }, _]));
    }

    private bool CoversItems(object value, int depth)
    {
        var collection = _model.Collection;
        if (collection.IsSet && (collection.CustomComparer(value) ?? collection.SecondaryComparer(value)) is not null)
            return false;

        // Json.NET takes keys such as "$id" for metadata.
        if (value is IDictionary dictionary && _model.Type.GenericTypeArguments[0] == typeof(string)
            && dictionary.Keys.Cast<string>().Any(static key => key.StartsWith('$')))
            return false;
        if (!_hasOpenItems)
            return true;
        foreach (var item in collection.Items(value))
        {
            if (item is not null && !collection.Item.For(item).PlainData.Covers(item, depth + 1))
                return false;
        }

        return true;
    }
}

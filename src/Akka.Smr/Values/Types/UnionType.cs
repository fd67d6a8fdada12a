using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Values.Types;

/// <summary>
/// A union of C#, declared or written by hand, and the conversions between it and its cases. The cases are the parameters of its public
/// constructors, or of the <c>Create</c> methods of its nested interface <c>IUnionMembers</c>. It is thread-safe.
/// </summary>
[ExtensionApi]
internal sealed class UnionType
{
    // Unions may contain each other, and a generic one may contain a larger instance of itself.
    private const int MaxNesting = 8;

    private static readonly ConcurrentDictionary<Type, UnionType?> Known = new();

    private readonly MethodInfo? _getValue;
    private readonly MethodBase[] _factories;

    /// <param name="union">The type with the attribute.</param>
    /// <param name="isSubclass">True to describe a subclass of it, whose objects hold a value, but to which nothing converts.</param>
    private UnionType(Type union, bool isSubclass)
    {
        var provider = union.GetNestedType("IUnionMembers");
        if (provider is { IsGenericTypeDefinition: true })
            provider = Array.Find(union.GetInterfaces(), one => KnownTypes.DefinitionOf(one) == provider);
        var owner = provider ?? union;
        _getValue = TypeHierarchy.Of(owner).Concat(owner.GetInterfaces()).SelectMany(static level => level.GetProperties())
            .FirstOrDefault(static one => one.Name == "Value" && one.PropertyType == typeof(object))?.GetMethod;
        IEnumerable<MethodBase> factories = isSubclass ? []
            : provider is null ? union.GetConstructors()
            : provider.GetMethods(BindingFlags.Public | BindingFlags.Static).Where(static one => one.Name == "Create");
        _factories = [.. factories.Where(static one => one.GetParameters().Length == 1).OrderBy(static one => one.MetadataToken)];
        Cases = Array.ConvertAll(_factories, CaseOf);
    }

    /// <summary>The types of the cases in their declared order, each without <see cref="Nullable{T}"/>.</summary>
    public Type[] Cases { get; }

    /// <summary>Returns the description of a union; null for any other type.</summary>
    public static UnionType? Of(Type type) => Known.GetOrAdd(type, static type =>
        TypeHierarchy.Of(type).FirstOrDefault(IsMarked) is { } union ? new UnionType(union, isSubclass: union != type) : null);

    /// <summary>Returns the cases of a union, and those of the unions among them; none for any other type.</summary>
    public static IEnumerable<Type> CasesWithin(Type type) => CasesWithin(type, MaxNesting).Distinct();

    /// <summary>Returns true if objects of a type can be converted to a union.</summary>
    public static bool IsCaseOf(Type union, Type type) => Of(union) is not null && CasesWithin(union, MaxNesting).Any(type.IsAssignableTo);

    /// <summary>Returns a value, and then what it holds for as long as that is a union. An empty union ends the list.</summary>
    public static IEnumerable<object> FormsOf(object value)
    {
        object? form = value;
        for (var depth = 0; form is not null && depth <= MaxNesting; depth++)
        {
            yield return form;
            form = Of(form.GetType())?.ValueOf(form);
        }
    }

    /// <summary>Returns the type of the case that a union holds, through all nested unions; null for any other value.</summary>
    public static Type? HeldTypeOf(object value) => Of(value.GetType()) is null ? null : FormsOf(value).Skip(1).LastOrDefault()?.GetType();

    /// <summary>Names the type of a value for an error, with the case if it is a union.</summary>
    public static string Describe(object? value) =>
        value is null ? "null" : HeldTypeOf(value) is { } held ? $"{value.GetType()} that holds {held}" : value.GetType().ToString();

    /// <summary>Returns a hash that tells the cases of a union apart; zero for any other value.</summary>
    public static ulong VariantOf(object value) => HeldTypeOf(value) is { } held ? Fnv.Hash64(held.ToString()) : 0;

    /// <summary>Returns a message as the type of the handler that was found for it. A union's constructor may throw.</summary>
    public static T Cast<T>(object message) => message is T typed ? typed : (T)(Convert(message, typeof(T)) ?? message);

    /// <inheritdoc cref="TryConvert(object?, Type, out object?)" />
    public static bool TryConvert<T>(object? value, [MaybeNullWhen(false)] out T converted)
    {
        var isConverted = TryConvert(value, typeof(T), out var result);
        converted = result is T typed ? typed : default!;
        return isConverted;
    }

    /// <summary>Takes a value out of its unions and puts it into others, as far as a type needs that. Null fits a nullable type.</summary>
    public static bool TryConvert(object? value, Type type, out object? converted)
    {
        try
        {
            converted = value is null || type.IsInstanceOfType(value) ? value : Convert(value, type);
            if (converted is not null)
                return true;
            if (value is not null && Of(FormsOf(value).Last().GetType()) is null)
                return false;
            if (!type.IsValueType || Nullable.GetUnderlyingType(type) is not null)
                return true;
            converted = Array.Find(Of(type)?._factories ?? [], AcceptsNull) is { } factory ? Create(factory, null) : null;
            return converted is not null;
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            // The constructor of a handwritten union has refused the value.
            converted = null;
            return false;
        }
    }

    /// <summary>Returns true if the union holds objects of a type directly.</summary>
    public bool Holds(Type type) => Array.Exists(Cases, type.IsAssignableTo);

    /// <summary>Returns what an object of this union holds; null if it is empty, or if its getter throws.</summary>
    public object? ValueOf(object union)
    {
        try
        {
            return _getValue?.Invoke(union, null);
        }
        catch (TargetInvocationException thrown) when (thrown.InnerException is not OutOfMemoryException)
        {
            return null;
        }
    }

    // A library for an earlier framework declares the attribute itself.
    private static bool IsMarked(Type type) =>
        type.CustomAttributes.Any(static mark => mark.AttributeType.FullName == "System.Runtime.CompilerServices.UnionAttribute");

    private static Type CaseOf(MethodBase factory)
    {
        var declared = factory.GetParameters()[0].ParameterType;
        var type = declared.IsByRef ? declared.GetElementType()! : declared;
        return Nullable.GetUnderlyingType(type) ?? type;
    }

    private static bool AcceptsNull(MethodBase factory) =>
        new NullabilityInfoContext().Create(factory.GetParameters()[0]).WriteState == NullabilityState.Nullable;

    private static IEnumerable<Type> CasesWithin(Type type, int depth) =>
        depth > 0 && Of(type) is { } union ? union.Cases.Concat(union.Cases.SelectMany(one => CasesWithin(one, depth - 1))) : [];

    private static object? Convert(object value, Type type) => FormsOf(value)
        .Select(form => Wrap(form, Nullable.GetUnderlyingType(type) ?? type, MaxNesting)).FirstOrDefault(static one => one is not null);

    private static object? Wrap(object value, Type type, int depth)
    {
        if (type.IsInstanceOfType(value))
            return value;
        if (depth == 0 || Of(type) is not { } union)
            return null;

        // The value's own type comes first, then its base types, and then the nested unions.
        foreach (var (at, one) in union.Cases.Index().OrderBy(one => (!one.Item.IsInstanceOfType(value), one.Item != value.GetType())))
        {
            if (Wrap(value, one, depth - 1) is { } held)
                return Create(union._factories[at], held);
        }

        return null;
    }

    private static object? Create(MethodBase factory, object? value) => factory is ConstructorInfo constructor
        ? constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, [value], null)
        : factory.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [value], null);
}

using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>An object in a static field of its class or of a base class, or a singleton that its property creates on first use.</summary>
/// <param name="Value">The object.</param>
/// <param name="IsFixed">False if the first field that holds it can be assigned.</param>
/// <param name="Names">The name under which it is written, followed by the other names under which it is read.</param>
internal sealed record NamedInstance(object Value, bool IsFixed, string[] Names);

/// <summary>
/// Finds the instance of a singleton, and the values of an enumeration class. A class with only one such field that can also create other
/// instances has neither, as with <c>Money.Zero</c>. Nor has a class whose instances can change.
/// </summary>
internal static class NamedInstances
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, NamedInstance[]> Known = new();
    private static readonly string[] Observers = [nameof(Equals), nameof(GetHashCode), nameof(ToString), nameof(IComparable.CompareTo)];

    /// <summary>Returns the named instances whose class is exactly this one.</summary>
    public static NamedInstance[] Of(Type type) => type.IsValueType ? [] : Known.GetOrAdd(type, Find);

    /// <summary>
    /// Returns the objects that would be named instances, if their class had no method that calls its private setters. They may be
    /// templates whose copies change, so they are read as copies.
    /// </summary>
    public static NamedInstance[] DoubtfulOf(Type type) =>
        !type.IsValueType && CanChange(type) && Array.TrueForAll(WritableFieldsOf(type), HasPrivateSetter) ? CandidatesOf(type) : [];

    /// <summary>Returns true for a class whose instances version 1.3.0 reads as copies, because it has a method.</summary>
    public static bool NeedsDomainValues(Type type) => CanBeCreated(type)
        && Array.Exists(WritableFieldsOf(type), field => HasMethodInside(field.DeclaringType!, type));

    /// <summary>Returns false for a type of .NET or F#.</summary>
    public static bool IsOfApplication(Type type) => type.Namespace?.Split('.')[0] is not (nameof(System) or nameof(Microsoft));

    /// <summary>Returns true if this very object is a named instance.</summary>
    public static bool Contains(object value) => Find(Of(value.GetType()), value) is not null;

    /// <summary>Returns the candidate that is this very object, or null.</summary>
    public static NamedInstance? Find(NamedInstance[] candidates, object value)
    {
        foreach (var candidate in candidates)
        {
            if (ReferenceEquals(candidate.Value, value))
                return candidate;
        }

        return null;
    }

    /// <summary>Returns true if the fields of a named instance hold only constants and the named instances of other classes.</summary>
    public static bool HasConstantParts(object value) => Array.TrueForAll(
        FieldsOf(value.GetType()), field => IsConstant(field.GetValue(value), part => part.GetType() != value.GetType() && Contains(part)));

    /// <summary>Returns the items of an immutable collection of .NET; null for any other value.</summary>
    public static IEnumerable<object?>? ItemsOf(object? part) =>
        part is IEnumerable items && part.GetType() is { IsNested: false } type && type.Assembly == typeof(ImmutableArray).Assembly
        && !(type.IsValueType && part.Equals(Activator.CreateInstance(type)))
            ? items.Cast<object?>()
            : null;

    /// <summary>Returns the instance fields of a type, without those that are marked as caches.</summary>
    public static FieldInfo[] FieldsOf(Type type) =>
    [
        .. TypeHierarchy.Of(type).SelectMany(static level => level.GetFields(Declared | BindingFlags.Instance))
            .Where(static field => !DeclarationOf(field).IsDefined(typeof(TransientAttribute))),
    ];

    /// <summary>Returns the auto-property that a field backs, or else the field.</summary>
    public static MemberInfo DeclarationOf(FieldInfo field) => Array.Find(
        field.DeclaringType!.GetProperties(Declared | BindingFlags.Instance | BindingFlags.Static),
        property => field.Name == $"<{property.Name}>k__BackingField") ?? (MemberInfo)field;

    private static NamedInstance[] Find(Type type) => CandidatesOf(type) is [_, ..] all && !CanChange(type) ? all : [];

    private static NamedInstance[] CandidatesOf(Type type)
    {
        if (type.IsAbstract || type.IsAssignableTo(typeof(IEnumerable)) || type.IsAssignableTo(typeof(Exception)))
            return [];
        var family = TypeHierarchy.Of(type).Where(IsOfApplication)
            .SelectMany(static level => level.GetFields(Declared | BindingFlags.Static).OrderBy(static field => field.MetadataToken))
            .Where(field => (field.IsInitOnly || field.IsPublic) && field.FieldType != typeof(object)
                && type.IsAssignableTo(field.FieldType))
            .Select(static field => (Field: field, Value: ValueOf(field))).Where(static one => one.Value is not null)
            .GroupBy(static one => one.Value!, static one => one.Field, ReferenceEqualityComparer.Instance)
            .Select(static fields => new NamedInstance(
                fields.Key!, fields.First().IsInitOnly, [.. fields.Select(DeclarationOf).SelectMany(NamesOf)])).ToList();
        if (family is [] && LazySingletonOf(type) is { } lazy)
            family.Add(lazy);
        var isNamed = family switch
        {
            [] => false,
            [var only] => only.Value.GetType() == type && IsSingleton(type, only),
            _ => true,
        };
        return isNamed ? [.. family.Where(one => one.Value.GetType() == type)] : [];
    }

    // The getter is the application's code, so it runs only for a class that has all other traits of a singleton.
    private static NamedInstance? LazySingletonOf(Type type)
    {
        var hasLazyField = Array.Exists(
            type.GetFields(Declared | BindingFlags.Static),
            field => field is { IsInitOnly: true, FieldType.IsConstructedGenericType: true }
                && field.FieldType.GetGenericTypeDefinition() == typeof(Lazy<>) && field.FieldType.GenericTypeArguments[0] == type);
        var getters = Array.FindAll(
            type.GetProperties(Declared | BindingFlags.Static),
            property => property.PropertyType == type && property.SetMethod is null && (hasLazyField || property.Name == "Instance"));
        if (getters is not [var getter] || !IsOfApplication(type) || type.GetConstructors() is not [] || CanChange(type)
            || !Array.TrueForAll(FieldsOf(type), static field => field.FieldType.IsValueType || field.FieldType == typeof(string)))
            return null;
        return ValueOf(getter) is { } value && ReferenceEquals(value, ValueOf(getter))
            ? new NamedInstance(value, IsFixed: true, [.. NamesOf(getter)])
            : null;
    }

    private static bool IsConstant(object? part, Predicate<object> isNamed) => ItemsOf(part) is { } items
        ? items.All(item => IsConstant(item, isNamed))
        : part is null or string or ValueType or Delegate || isNamed(part);

    private static bool IsSingleton(Type type, NamedInstance only) =>
        Array.TrueForAll(FieldsOf(type), field => IsConstant(field.GetValue(only.Value), static _ => false))
        && (only.Names.Contains("Instance") || (type.GetConstructors() is []
            && !Array.Exists(
                type.GetMethods(Declared | BindingFlags.Static | BindingFlags.Instance),
                method => method.ReturnType == type && !method.IsPrivate && !method.Name.StartsWith("get_", StringComparison.Ordinal))));

    // Enumeration classes often have private setters for an object-relational mapper. If no reader can create a copy, a method that
    // called one would change static data, which no handler may do.
    private static bool CanChange(Type type) => Array.Exists(
        WritableFieldsOf(type),
        field => !HasPrivateSetter(field)
            || (CanBeCreated(type) && HasMethodInside(field.DeclaringType!, type) && IsSetIn(field.DeclaringType!, field)));

    // Lambdas, iterators and local functions are methods of the class, or of a class that is nested in it.
    private static bool IsSetIn(Type owner, FieldInfo field)
    {
        var setter = ((PropertyInfo)DeclarationOf(field)).SetMethod!;
        return owner.GetNestedTypes(Declared).Any(nested => IsSetIn(nested, field))
            || owner.GetMethods(Declared | BindingFlags.Static | BindingFlags.Instance).Any(method => !method.IsAbstract
                && MethodCode.Of(method)?.Exists(step => step.Member?.HasSameMetadataDefinitionAs(setter) == true) != false);
    }

    private static FieldInfo[] WritableFieldsOf(Type type) => Array.FindAll(FieldsOf(type), static field => !field.IsInitOnly);

    private static bool HasPrivateSetter(FieldInfo field) => DeclarationOf(field) is PropertyInfo { SetMethod.IsPrivate: true };

    private static bool CanBeCreated(Type type) => Array.Exists(
        type.GetConstructors(Declared | BindingFlags.Instance),
        static constructor => constructor.IsPublic || constructor.GetParameters() is []
            || constructor.CustomAttributes.Any(static mark => mark.AttributeType.Name == "JsonConstructorAttribute"));

    // Only the class that declares a private setter, and the classes nested in it, can call it.
    private static bool HasMethodInside(Type owner, Type type) => TypeHierarchy.Of(type).Where(level => IsInside(level, owner))
        .SelectMany(static level => level.GetMethods(Declared | BindingFlags.Instance))
        .Any(static method => !method.IsSpecialName && !method.IsAbstract && !Observers.Contains(method.Name));

    private static bool IsInside(Type? type, Type owner) =>
        type is not null && (type.HasSameMetadataDefinitionAs(owner) || IsInside(type.DeclaringType, owner));

    private static IEnumerable<string> NamesOf(MemberInfo declaration) =>
        declaration.GetCustomAttribute<FormerNameAttribute>(inherit: false) is { } former
            ? [former.Name, .. former.OtherNames, declaration.Name]
            : [declaration.Name];

    private static object? ValueOf(MemberInfo member)
    {
        try
        {
            return member is FieldInfo field ? field.GetValue(null) : ((PropertyInfo)member).GetValue(null);
        }
        catch (Exception thrown) when (thrown is TargetInvocationException or TypeInitializationException)
        {
            // The static constructor or the getter has failed, so the program cannot use the instance either.
            return null;
        }
    }
}

using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Smr.Values.Code;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Akka.Smr.Values.Types;

/// <summary>An instance field of a type, or a field of a protobuf message, with accessors that are compiled on first use.</summary>
internal sealed class StateMember
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    // Matched by name, so that the serializers that define them need not be referenced.
    private static readonly string[] IgnoreAttributes =
        ["JsonIgnoreAttribute", "NonSerializedAttribute", "IgnoreDataMemberAttribute", "IgnoreMemberAttribute", "ProtoIgnoreAttribute"];

    private readonly FieldInfo? _field;
    private Func<object, object?>? _get;
    private Action<object, object?>? _set;

    private StateMember(FieldInfo field)
    {
        _field = field;
        var owner = field.DeclaringType!;

        // C# names its generated fields <Name>suffix, and F# names them Name@.
        Name = field.Name.StartsWith('<') ? field.Name[1..field.Name.IndexOf('>', StringComparison.Ordinal)] : field.Name.TrimEnd('@');
        Type = field.FieldType;
        var property = Name == field.Name ? null : Array.Find(owner.GetProperties(Declared), each => each.Name == Name);
        Declaration = property ?? (MemberInfo)field;

        // A hand-written getter that uses the keyword "field" may fill the field lazily.
        IsPublic = field.IsPublic || (property?.GetMethod is { IsPublic: true } getter
            && (getter.IsDefined(typeof(CompilerGeneratedAttribute)) || !field.Name.EndsWith("BackingField", StringComparison.Ordinal)))
            || (owner.IsGenericType && KnownTypes.IsLibrary(owner));

        // A data contract stores only the members that it lists.
        IsPublic &= !owner.IsDefined(typeof(DataContractAttribute), inherit: false)
            || Declaration.IsDefined(typeof(DataMemberAttribute));
        IsEvent = owner.GetEvent(field.Name, Declared) is not null;
        IsTransient = IsEvent || IsMarked(field) || (property is not null && IsMarked(property));
    }

    private StateMember(FieldDescriptor field, Type message)
    {
        (Name, IsPublic, Declaration) = (field.PropertyName, true, message);
        Type = message.GetProperty(Name, Declared)?.PropertyType ?? typeof(object);
        _get = owner => field.Accessor.GetValue((IMessage)owner);
    }

    /// <summary>The name in the source code.</summary>
    public string Name { get; }

    /// <summary>The field or property in the source code, which has the attributes. For a protobuf member, its message.</summary>
    public MemberInfo Declaration { get; }

    /// <summary>The declared type.</summary>
    public Type Type { get; }

    /// <summary>The model of the declared type.</summary>
    public TypeModel Model => field ??= TypeModel.Of(Type);

    /// <summary>True for a public field or public auto-property, which serializers are expected to store.</summary>
    public bool IsPublic { get; }

    /// <summary>True for the field that holds the subscribers of an event.</summary>
    public bool IsEvent { get; }

    /// <summary>True for an event, and for a member that is marked as a cache.</summary>
    public bool IsTransient { get; }

    /// <summary>The field; not available for a protobuf member.</summary>
    public FieldInfo Field => _field!;

    /// <summary>How the type uses the field; only for a member that is not public.</summary>
    public PrivateField Private => field ??= new PrivateField(this);

    /// <summary>Returns all instance fields, including inherited ones.</summary>
    public static IEnumerable<FieldInfo> FieldsOf(Type type)
    {
        for (var level = type; level is not null; level = level.BaseType)
        {
            foreach (var field in level.GetFields(Declared))
            {
                if (!field.FieldType.IsPointer && !field.FieldType.IsFunctionPointer)
                    yield return field;
            }
        }
    }

    /// <summary>Returns a member for each instance field.</summary>
    public static IEnumerable<StateMember> Of(Type type) => FieldsOf(type).Select(static field => new StateMember(field));

    /// <summary>Returns the fields of a protobuf schema; null for any other type. The class's own fields keep cleared values.</summary>
    public static IEnumerable<StateMember>? OfMessage(Type type) =>
        type.IsAssignableTo(typeof(IMessage))
        && type.GetProperty("Descriptor", BindingFlags.Public | BindingFlags.Static)?.GetValue(null) is MessageDescriptor schema
            ? schema.Fields.InFieldNumberOrder().Select(field => new StateMember(field, type))
            : null;

    /// <summary>Reads the member. A struct is returned in a new box.</summary>
    public object? Get(object owner) =>
        (_get ??= RuntimeFeature.IsDynamicCodeSupported ? Compile<Func<object, object?>>(isSetter: false) : Field.GetValue)(owner);

    /// <summary>Writes the field, even if it is read-only. A boxed owner is changed in place.</summary>
    public void Set(object owner, object? value) =>
        (_set ??= RuntimeFeature.IsDynamicCodeSupported ? Compile<Action<object, object?>>(isSetter: true) : Field.SetValue)(owner, value);

    // System.Text.Json's attribute with a condition other than Always (1) omits only default values.
    public static bool IsMarked(MemberInfo member) => member.CustomAttributes.Any(static mark =>
        mark.AttributeType == typeof(TransientAttribute)
        || (IgnoreAttributes.Contains(mark.AttributeType.Name)
            && mark.NamedArguments.All(static argument => argument.MemberName != "Condition" || argument.TypedValue.Value is 1)));

    // Expression trees cannot assign read-only fields.
    private T Compile<T>(bool isSetter)
        where T : Delegate
    {
        var owner = Field.DeclaringType!;
        Type[] parameters = isSetter ? [typeof(object), typeof(object)] : [typeof(object)];
        var method = new DynamicMethod(
            Name, isSetter ? null : typeof(object), parameters, typeof(StateMember).Module, skipVisibility: true);
        var code = method.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(owner.IsValueType ? OpCodes.Unbox : OpCodes.Castclass, owner);
        if (isSetter)
        {
            code.Emit(OpCodes.Ldarg_1);
            code.Emit(OpCodes.Unbox_Any, Type);
            code.Emit(OpCodes.Stfld, Field);
        }
        else
        {
            code.Emit(OpCodes.Ldfld, Field);
            if (Type.IsValueType)
                code.Emit(OpCodes.Box, Type);
        }

        code.Emit(OpCodes.Ret);
        return method.CreateDelegate<T>();
    }
}

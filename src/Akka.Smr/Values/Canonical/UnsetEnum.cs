using Akka.Actor;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Canonical;

/// <summary>A property whose type is an enum, and which the <see cref="ComparisonForm"/> omits when its value is 0.</summary>
internal sealed class UnsetEnum(JsonProperty property, ActorSystem system)
{
    /// <summary>
    /// The member with the value 0, under the names of both the enum and the property. A deployment may change either name without a
    /// declaration, because the JSON need not contain it.
    /// </summary>
    public ZeroMember[] ZeroMembers => field ??=
    [
        ZeroMember.Of(NameOf(property.PropertyType!), StoredZero),
        ZeroMember.Of($"{NameOf(property.DeclaringType!)}.{property.PropertyName}", StoredZero),
    ];

    private string? StoredZero => EnumNames.StoredNameOf((Enum)Enum.ToObject(property.PropertyType!, 0));

    /// <summary>Records that the property is written unset.</summary>
    public void Record()
    {
        if (PayloadSession.Rules.UnsetEnums is { } written && !written.Contains(this))
            written.Add(this);
    }

    /// <summary>Explains a difference to the leader's member.</summary>
    public string DescribeChange() =>
        $"{property.DeclaringType!.Name}.{property.PropertyName} is {StoredZero ?? "0"} here, but another member of "
        + $"{property.PropertyType} had the value 0. Give that member the value 0 again, or declare its rename with [FormerName].";

    private string NameOf(Type type) =>
        UserJson.Of(system.Serialization).BoundNameOf(type) is { Length: > 0 } bound ? bound : new UserTypeNames(null).FullNameOf(type);
}

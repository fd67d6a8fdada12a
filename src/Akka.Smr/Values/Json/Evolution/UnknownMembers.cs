using System.Collections.Concurrent;
using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Evolution;

/// <summary>
/// Reports stored members that their class no longer has, unless they are unset or declared as dropped. They are an error in state that
/// ends with <see cref="StateMark"/>. Elsewhere they are a warning: state of version 1.0.0 must keep opening, and a message from a node
/// that already runs newer code must not stop this one. In the fourth format, a renamed member and
/// <see cref="LossyConversions"/> are always an error. A <see cref="MarkedRead"/> judges the members of its request.
/// </summary>
internal sealed class UnknownMembers(ActorSystem system)
{
    /// <summary>Follows the JSON of stored state. It is white space, which earlier versions ignore and never write.</summary>
    public const byte StateMark = (byte)'\n';

    /// <summary>Ends the error about a stored value that its member's type cannot hold.</summary>
    public const string ConversionRemedy =
        "Restore the member's previous type. To change it, add a new member, or convert the state in the upgrade to a new version.";

    // Hostile messages can have any number of members.
    private const int MaxReportedMembers = 1024;

    private readonly ConcurrentDictionary<(Type Type, string Member), bool> _reported = new();

    private static SkippedMembers Findings => PayloadSession.Current.Findings ??= new SkippedMembers();

    /// <summary>Makes a contract record the members that it skips. Call it after former names were applied.</summary>
    /// <param name="contract">The contract.</param>
    /// <param name="isFirstFormat">True for Akka.NET's JSON, which also stores members that it cannot set.</param>
    public static void Detect(JsonObjectContract contract, bool isFirstFormat)
    {
        var type = Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;
        var dropped = DroppedMembers.Of(type).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var name in dropped)
        {
            if (contract.Properties.GetClosestMatchProperty(name) is { Ignored: false, Writable: true })
            {
                throw new NameDeclarationException(
                    $"{type} has [DroppedMember(\"{name}\")], but it also stores a member under that name, which would receive the "
                    + "dropped values. Rename that member, or remove the attribute.");
            }
        }

        // A type with [JsonExtensionData] keeps its unknown members.
        if (contract.ExtensionDataSetter is not null || contract.ExtensionDataGetter is not null)
            return;

        // As a token, the value is read without instantiating the types that it names.
        contract.ExtensionDataValueType = typeof(JToken);
        contract.ExtensionDataSetter = (_, name, value) =>
        {
            var isKnown = contract.Properties.GetClosestMatchProperty(name) is { } property
                ? !property.Ignored || (isFirstFormat && !property.Writable)
                : contract.CreatorParameters.GetClosestMatchProperty(name) is not null;
            if (isKnown || name.StartsWith('$'))
                return;
            Findings.Add(contract, name, value as JToken, dropped.Contains(name));
            if (!dropped.Contains(name))
                PayloadSession.Rules.Marked?.OnSkipped(type, name);
        };
    }

    /// <summary>Records that the value which was just read has lost content in its conversion to a type.</summary>
    public static void AddConversion(Type type, string loss) =>
        Findings.Conversion ??= (type, PayloadReader.Current?.MemberPath ?? "", loss);

    /// <summary>Records one of the <see cref="IgnoredDefaults"/>.</summary>
    public static void AddIgnoredDefault(Type type, string member, bool isOmitted) => Findings.Defaults.Add((type, member, isOmitted));

    /// <summary>Runs a deserialization of <paramref name="json"/>, and reports the members that it skipped.</summary>
    public object? Read<TReader>(ReadOnlySpan<byte> json, TReader reader, Func<TReader, ReadOnlySpan<byte>, object?> read)
    {
        var session = PayloadSession.Current;
        var outer = session.Findings;
        session.Findings = null;
        try
        {
            var value = read(reader, json);
            if (session.Findings is { } findings)
                Report(findings, json);
            PayloadSession.Rules.Marked?.OnRead(system.Serialization, value);
            return value;
        }
        catch (JsonException wrapper) when (wrapper.GetBaseException() is NameDeclarationException conflict)
        {
            throw new NameDeclarationException(conflict.Message);
        }
        finally
        {
            session.Findings = outer;
        }
    }

    /// <summary>Logs a warning, unless one was logged for this member.</summary>
    public void WarnOnce(Type type, string member, string warning)
    {
        if (_reported.Count < MaxReportedMembers && _reported.TryAdd((type, member), true))
            Logging.GetLogger(system, typeof(UnknownMembers)).Warning("{0}", warning);
    }

    private void Report(SkippedMembers findings, ReadOnlySpan<byte> json)
    {
        var losses = findings.Losses(json);
        if (json is [.., StateMark])
        {
            if (losses.Count > 0)
            {
                var members = string.Join(", ", losses.Select(lost => $"\"{lost.Member}\" in {lost.Type}"));
                throw new UnknownMemberException(
                    $"The stored state has members that the code no longer has: {members}. {Remedy(losses[0].Member)}");
            }

            if (findings.OwnerOfSharedObject(json) is { } owner)
            {
                throw new UnknownMemberException(
                    $"The member \"{owner.Member}\" of {owner.Type} cannot be dropped: it stores an object to which another member "
                    + "refers. Restore the member, clear it with a command, take a snapshot, and then remove it.");
            }
        }

        // Version 1.1 ignores the member, and may apply the same entry.
        if (losses.Count > 0 && !PayloadSession.Rules.ReadsAsEarlier && findings.FindRename(json) is var (changed, former, missing))
        {
            throw new UnknownMemberException(
                $"Serialized data of {changed} lacks \"{missing}\", and has the member \"{former}\", which the type does not have. "
                + Remedy(former));
        }

        // A state of version 1.0.0 has no mark, but it has reference ids.
        if (json is [.., StateMark] || json.StartsWith("{\"$id\":"u8))
            ReportDefaults(findings, json);

        if (findings.Conversion is var (type, path, loss))
        {
            var problem = $"\"{path}\" does not fit the type {type}: {loss}. {ConversionRemedy}";
            if (json is [.., StateMark])
                throw new UnknownMemberException($"The stored state's member {problem}");
            if (UserJson.IsReadAsComplete(json))
                throw new UnknownMemberException($"The serialized member {problem}");

            // Without its indices, the path is the same for all items of a collection.
            var member = string.Concat(path.Where(c => !char.IsDigit(c)));
            WarnOnce(type, member, $"Serialized data loses content, because its member {problem}");
        }

        if (losses.Count > 0 && PayloadSession.Current is { ListsLosses: true } session)
        {
            var members = losses.Select(static lost => $"{lost.Type.Name}.{lost.Member}");
            session.LostMembers = string.Join(", ", members.Prepend(session.LostMembers).OfType<string>());
        }

        // A marked request is either rejected, or its sender has permitted the loss.
        foreach (var (owner, member) in PayloadSession.Rules.Marked is null ? losses : [])
        {
            WarnOnce(
                owner, member,
                $"Serialized data of {owner} has the member \"{member}\", which the type does not have, so its value is ignored. "
                + Remedy(member));
        }
    }

    private void ReportDefaults(SkippedMembers findings, ReadOnlySpan<byte> json)
    {
        foreach (var (type, member, isOmitted) in findings.Defaults)
        {
            if (isOmitted || json.IndexOf(Encoding.UTF8.GetBytes($"\"{member}\":")) < 0)
                WarnOnce(type, member, IgnoredDefaults.WarningFor(type, member));
        }
    }

    private static string Remedy(string member) =>
        $"If the member was renamed, put [FormerName(\"{member}\")] on it. If its values may be discarded, put "
        + $"[DroppedMember(\"{member}\")] on the type. If newer code added it, deploy that code on this node.";
}

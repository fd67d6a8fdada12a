using System.Reflection;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Kafka.Handlers;
using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Tests.Support;

/// <summary>Makes a plausible message from its declaration, so that a new request or version joins the tests by itself.</summary>
internal static class SampleMessages
{
    public static IEnumerable<(Api Api, short Version)> Versions => Api.All.SelectMany(
        static api => Enumerable.Range(api.MinVersion, api.MaxVersion - api.MinVersion + 1), (api, i) => (api, (short)i));

    /// <summary>Returns a message about partition 0 of the topic "a". Each array has one element.</summary>
    public static object Of(Type type) => ValueOf(type, "", "");

    private static object ValueOf(Type type, string owner, string field)
    {
        if (type.IsArray)
        {
            var items = Array.CreateInstanceFromArrayType(type, field == "Assignments" && owner != "SyncGroupRequest" ? 0 : 1);
            if (items.Length > 0)
                items.SetValue(ValueOf(type.GetElementType()!, owner, $"{field}[]"), 0);
            return items;
        }

        var batch = BatchWriter.Write([new(0, 1, [1], [2], [])]);
        return type == typeof(string) ? TextOf(owner, field)
            : type == typeof(Memory<byte>) ? batch.AsMemory()
            : type == typeof(ReadOnlyMemory<byte>) ? new ReadOnlyMemory<byte>([1])
            : type == typeof(RecordSet) ? new RecordSet([batch])
            : type.IsPrimitive ? Convert.ChangeType(NumberOf(field), type, null)
            : type.IsValueType ? Activator.CreateInstance(type)!
            : Create(type.GetConstructors()[0]);

        object Create(ConstructorInfo constructor) =>
            constructor.Invoke([.. constructor.GetParameters().Select(one => ValueOf(one.ParameterType, type.Name, one.Name!))]);
    }

    private static string TextOf(string owner, string field) => (owner, field) switch
    {
        ("ProduceRequest", _) or (_, "Member") => "",
        ("DeleteTopicsRequest" or "TopicReference", _) => "unknown",
        ("JoinGroupRequest", "Group") => "joined",
        ("ConfigValue" or "ConfigChange", "Name") or (_, "Keys[]") => "retention.ms",
        (_, "Value") => $"{long.MaxValue}",
        _ => "a",
    };

    private static int NumberOf(string field) => field switch
    {
        "Acks" or "Generation" or "CurrentLeaderEpoch" or "LastFetchedEpoch" or "Partitions" or "Replicas" => -1,
        "Type" or "Count" => 2,
        "MaxBytes" or "TimeoutMs" or "SessionTimeoutMs" => 6000,
        _ => 0,
    };
}

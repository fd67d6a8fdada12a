using System.Collections.Immutable;
using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>
/// All rules. Code that may make replicas diverge is a warning, and an error where that is certain; see <see cref="Certainty"/>. Code
/// that does so only if the nodes are configured differently is a suggestion.
/// </summary>
internal static class Catalogue
{
    private const string Category = "Akka.Smr";
    private const string ActorsAdvice = "use Effects.Tell, or Effects.Run if the message must arrive";

    private static readonly DiagnosticDescriptor ClockDescriptor = new(
        "SMR0001", "A state machine reads a clock", "'{0}' returns a different time on each replica: {1}{2}", Category,
        DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor RandomNumbersDescriptor = new(
        "SMR0002", "A state machine generates random numbers", "'{0}' generates different numbers on each replica: {1}{2}", Category,
        DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor NewGuidDescriptor = new(
        "SMR0003", "A state machine generates a GUID", "'{0}' returns a different GUID on each replica: {1}{2}", Category,
        DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor ConcurrencyDescriptor = new(
        "SMR0004", "A state machine uses tasks, threads or timers",
        "'{0}' {3}: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor ActorsDescriptor = new(
        "SMR0005", "A state machine sends messages to other actors",
        "'{0}' {3}: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor ExternalIoDescriptor = new(
        "SMR0006", "A state machine uses files, the network or a database",
        "'{0}' may fail or return a different result on each replica: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor EnvironmentDescriptor = new(
        "SMR0007", "A state machine depends on its node's environment", "'{0}' differs between nodes: {1}{2}", Category,
        DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor StaticStateDescriptor = new(
        "SMR0008", "A state machine uses mutable static state",
        "'{0}' is local to the process, and is neither replicated nor persisted: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor HashCodeDescriptor = new(
        "SMR0009", "A state machine uses a hash code", "'{0}' returns a different value in each process: {1}{2}", Category,
        DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor OrderDescriptor = new(
        "SMR0010", "A state machine depends on the order of an unordered collection",
        "'{0}' is unordered, and may be enumerated in a different order on each replica: {1}{2}", Category, DiagnosticSeverity.Warning,
        true);

    private static readonly DiagnosticDescriptor FormattingDescriptor = new(
        "SMR0011", "A state machine formats or parses with the node's culture", "'{0}' depends on the culture of the node: {1}{2}",
        Category, DiagnosticSeverity.Info, true);

    private static readonly DiagnosticDescriptor ComparisonDescriptor = new(
        "SMR0012", "A state machine compares strings with the node's culture",
        "'{0}' compares strings with the culture of the node: {1}{2}", Category, DiagnosticSeverity.Info, true);

    private static readonly DiagnosticDescriptor TimeZoneDescriptor = new(
        "SMR0013", "A state machine uses local time", "'{0}' depends on the time zone of the node: {1}{2}", Category,
        DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor CommandContextDescriptor = new(
        "SMR0014", "An aggregate's upgrade uses the command context",
        "'{0}' is part of the command context, but each replica may run the upgrade in a different command, in a query or in a "
        + "snapshot: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor PlatformDescriptor = new(
        "SMR0025", "A state machine's result depends on the platform", "'{0}' {3}: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    public static readonly Rule Clock = new(ClockDescriptor, "use Apply.UtcNow, or Apply.ClusterTime for durations", HandlerKinds.All);

    public static readonly Rule RandomNumbers = new(RandomNumbersDescriptor, "use Apply.Random in a command", HandlerKinds.All);

    public static readonly Rule NewGuid = new(NewGuidDescriptor, "use Apply.NewGuid() in a command", HandlerKinds.All);

    public static readonly Rule Concurrency = new(
        ConcurrencyDescriptor, "use synchronous code, Timers for later work, or Effects.Run for external work",
        HandlerKinds.Handlers | HandlerKinds.Decisions)
    {
        Reason = "blocks or runs asynchronously, and completes at a different time on each replica",
        InDecisions = (
            "blocks all aggregates of the shard, or starts work that outlives the handler",
            "await it in a CommandAsync handler, or use Timers for later work and Effects.Run for external work"),
    };

    public static readonly Rule Actors = new(ActorsDescriptor, ActorsAdvice, HandlerKinds.Handlers | HandlerKinds.Decisions)
    {
        Reason = "runs on every replica, and again when the log is replayed",
        InDecisions = ("may run more than once for a command, and for a command that is never committed", ActorsAdvice),
    };

    public static readonly Rule ExternalIo = new(
        ExternalIoDescriptor, "use Effects.Run, or pass the data in the command", HandlerKinds.Handlers);

    public static readonly Rule Environment = new(EnvironmentDescriptor, "pass the value in the command", HandlerKinds.All);

    public static readonly Rule StaticState = new(
        StaticStateDescriptor, "keep it in the state, or make it a constant", HandlerKinds.Handlers | HandlerKinds.Decisions);

    public static readonly Rule HashCode = new(
        HashCodeDescriptor, "use the value itself, or a hash with a fixed algorithm", HandlerKinds.All);

    public static readonly Rule Order = new(
        OrderDescriptor,
        "sort it first, or use a sorted collection or a list",
        HandlerKinds.Command | HandlerKinds.Query | HandlerKinds.Digest | HandlerKinds.Upgrade);

    public static readonly Rule Formatting = new(FormattingDescriptor, "pass CultureInfo.InvariantCulture", HandlerKinds.Handlers);

    public static readonly Rule Comparison = new(
        ComparisonDescriptor, "pass StringComparison.Ordinal or StringComparer.Ordinal", HandlerKinds.All)
    {
        AdvisesConstruction = true,
    };

    public static readonly Rule TimeZone = new(TimeZoneDescriptor, "use UTC", HandlerKinds.All);

    public static readonly Rule CommandContext = new(CommandContextDescriptor, Rule.UpgradeAdvice, HandlerKinds.Upgrade);

    public static readonly Rule PlatformMath = OfPlatform(
        "rounds differently with each C library and processor", "use decimal or basic arithmetic, or pass the result in the command");

    public static readonly Rule PlatformNewLine = OfPlatform("ends lines differently on Windows", "write \"\\n\"");

    public static readonly Rule PlatformPath = OfPlatform("follows other rules on Windows", "join and split the text at '/'");

    public static readonly Rule PlatformIcu = OfPlatform(
        "depends on the presence and the version of ICU", "use an ordinal comparison and the invariant culture's formats");

    public static readonly Rule PlatformTimeZones = OfPlatform(
        "depends on the node's time zone data", "pass the offset in the command");

    public static readonly Rule RuntimeRounding = OfRuntime("round a decimal, or scale it yourself, as in Math.Round(x * 100) / 100");

    public static readonly Rule RuntimeToDecimal = OfRuntime(
        "compute with decimals only, or parse x.ToString(\"G15\") with NumberStyles.Float and the invariant culture");

    public static readonly Rule RuntimeToBinary = OfRuntime("keep the exact type, or parse x.ToString() with the invariant culture");

    public static readonly Rule RuntimeNarrowing = OfRuntime("use a checked cast, or cast to int first");

    public static readonly Rule RuntimeAngles = OfRuntime("write x * Math.PI / 180, or x * 180 / Math.PI");

    public static readonly Rule RuntimeBase64 = OfRuntime("pass the bytes in the command, or decode them with Base64.DecodeFromUtf8");

    public static readonly Rule RuntimeCompression = OfRuntime("compress the data before you send the command");

    public static readonly ImmutableArray<DiagnosticDescriptor> Descriptors =
    [
        ClockDescriptor, RandomNumbersDescriptor, NewGuidDescriptor, ConcurrencyDescriptor, ActorsDescriptor, ExternalIoDescriptor,
        EnvironmentDescriptor,
        StaticStateDescriptor, HashCodeDescriptor, OrderDescriptor, FormattingDescriptor, ComparisonDescriptor, TimeZoneDescriptor,
        CommandContextDescriptor, StateRules.LostContent, StateRules.Mutation, StateRules.CopiedState, StateRules.AggregateField,
        DiscardedTransaction.Descriptor, StateRules.IgnoredAttribute, StaticCompute.Descriptor,
        StateRules.CopiedInstance, StateRules.LostSubscriber, PlatformDescriptor, UnreachableHandlers.Descriptor,
    ];

    /// <summary>Returns true for the system's clock, random numbers and GUIDs. An injected source may be a deterministic one.</summary>
    public static bool DiffersOnEveryRun(Rule rule, IOperation source) => (rule == Clock || rule == RandomNumbers || rule == NewGuid)
        && source switch
        {
            IPropertyReferenceOperation { Instance: null } reference => !reference.Property.IsInSource(),
            IInvocationOperation call => call.Instance is null,
            _ => source is IObjectCreationOperation,
        };

    // The advised forms differ from .NET 11's own results too, so following the advice can make a deployed group diverge.
    private static Rule OfRuntime(string advice) => OfPlatform(
        "can give another result on each version of .NET", advice + "; deployed code then needs a new [StateMachineVersion]");

    // A query changes nothing, and no replica repeats it.
    private static Rule OfPlatform(string reason, string advice) =>
        new(PlatformDescriptor, advice, HandlerKinds.All & ~HandlerKinds.Query) { Reason = reason, AdvisesConstruction = true };
}

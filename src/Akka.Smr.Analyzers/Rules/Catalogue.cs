using System.Collections.Immutable;
using Akka.Smr.Analyzers.CallGraph;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>All rules. What surely differs is a warning; what differs only between nodes that are set up differently, a suggestion.</summary>
internal static class Catalogue
{
    private const string Category = "Akka.Smr";

    private static readonly DiagnosticDescriptor ClockDescriptor = new(
        "SMR0001", "A state machine reads a clock", "'{0}' is another time on each replica: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor ChanceDescriptor = new(
        "SMR0002", "A state machine draws random numbers", "'{0}' gives each replica another number: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor NewGuidDescriptor = new(
        "SMR0003", "A state machine makes a GUID", "'{0}' gives each replica another GUID: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor BesideDescriptor = new(
        "SMR0004", "A state machine uses tasks, threads or timers", "'{0}' waits or goes on beside the log, and ends at another time on each replica: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor ActorsDescriptor = new(
        "SMR0005", "A state machine speaks to other actors", "'{0}' is done by every replica, and again when the log is replayed: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor OutsideDescriptor = new(
        "SMR0006", "A state machine uses files, the network or a database", "'{0}' may find something else, or fail, on each replica: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor EnvironmentDescriptor = new(
        "SMR0007", "A state machine depends on its node", "'{0}' differs from node to node: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor StaticStateDescriptor = new(
        "SMR0008", "A state machine uses static state that changes", "'{0}' belongs to the process, and is neither replicated nor saved: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor HashCodeDescriptor = new(
        "SMR0009", "A state machine uses a hash code", "'{0}' is another number in each process: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor OrderDescriptor = new(
        "SMR0010", "A state machine relies on the order of a collection that has none", "'{0}' has no order of its own, and may have another on each replica: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor TextDescriptor = new(
        "SMR0011", "A state machine writes or reads text by the node's culture", "'{0}' depends on the culture of the node: {1}{2}", Category, DiagnosticSeverity.Info, true);

    private static readonly DiagnosticDescriptor ComparisonDescriptor = new(
        "SMR0012", "A state machine compares text by the node's culture", "'{0}' compares texts by the culture of the node: {1}{2}", Category, DiagnosticSeverity.Info, true);

    private static readonly DiagnosticDescriptor TimeZoneDescriptor = new(
        "SMR0013", "A state machine uses local time", "'{0}' depends on the time zone of the node: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    private static readonly DiagnosticDescriptor TurnDescriptor = new(
        "SMR0014", "An aggregate's upgrade uses what belongs to a command", "'{0}' belongs to a command, and each replica may upgrade in another one, in a query or in a snapshot: {1}{2}", Category, DiagnosticSeverity.Warning, true);

    public static readonly Rule Clock = new(ClockDescriptor, "use Apply.UtcNow, or Apply.ClusterTime to measure", HandlerKinds.All);

    public static readonly Rule Chance = new(ChanceDescriptor, "draw from Apply.Random in a command", HandlerKinds.All);

    public static readonly Rule NewGuid = new(NewGuidDescriptor, "use Apply.NewGuid() in a command", HandlerKinds.All);

    public static readonly Rule Beside = new(BesideDescriptor, "do all of it in the handler, later by Timers, or outside by Effects.Run", HandlerKinds.Handlers);

    public static readonly Rule Actors = new(ActorsDescriptor, "use Effects.Tell, or Effects.Run for what must arrive", HandlerKinds.Handlers);

    public static readonly Rule Outside = new(OutsideDescriptor, "have it done by Effects.Run, or let the caller put what it found into the command", HandlerKinds.Handlers);

    public static readonly Rule Environment = new(EnvironmentDescriptor, "let the caller put it into the command", HandlerKinds.All);

    public static readonly Rule StaticState = new(StaticStateDescriptor, "keep it in the state, or make it a constant", HandlerKinds.Handlers);

    public static readonly Rule HashCode = new(HashCodeDescriptor, "use the value itself, or a hash with a fixed algorithm", HandlerKinds.All);

    public static readonly Rule Order = new(OrderDescriptor, "sort it first, or keep a sorted collection or a list", HandlerKinds.Command | HandlerKinds.Query | HandlerKinds.Digest | HandlerKinds.Upgrade);

    public static readonly Rule Text = new(TextDescriptor, "pass CultureInfo.InvariantCulture", HandlerKinds.Handlers);

    public static readonly Rule Comparison = new(ComparisonDescriptor, "pass StringComparison.Ordinal or StringComparer.Ordinal", HandlerKinds.All);

    public static readonly Rule TimeZone = new(TimeZoneDescriptor, "keep to UTC", HandlerKinds.All);

    public static readonly Rule Turn = new(TurnDescriptor, Rule.InUpgrade, HandlerKinds.Upgrade);

    public static readonly ImmutableArray<DiagnosticDescriptor> Descriptors =
    [
        ClockDescriptor, ChanceDescriptor, NewGuidDescriptor, BesideDescriptor, ActorsDescriptor, OutsideDescriptor, EnvironmentDescriptor,
        StaticStateDescriptor, HashCodeDescriptor, OrderDescriptor, TextDescriptor, ComparisonDescriptor, TimeZoneDescriptor, TurnDescriptor,
    ];
}

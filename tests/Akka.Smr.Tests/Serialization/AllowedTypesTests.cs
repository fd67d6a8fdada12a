using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>With restricted payload types, a client's request instantiates only declared and listed types.</summary>
public sealed class AllowedTypesTests() : ActorSystemTest($$"""
    akka.loglevel = WARNING
    akka.smr.allowed-payload-types = ["{{typeof(Listed).FullName}}", "Akka.Smr.Tests.Scheduling.*"]
    """)
{
    private static readonly PayloadFormatVersion[] Forms = [PayloadFormatVersion.First, PayloadFormatVersion.Second];

    public union Request(Label, Lookup);

    public interface IShape
    {
        int Corners { get; }
    }

    [Fact]
    public void Declared_listed_and_plain_types_are_allowed()
    {
        object[] contents =
        [
            "text", 1.5m, Guid.Empty, DayOfWeek.Friday, TestActor, TestActor.Path, TestActor.Path.Address, new Listed(new Label("a")),
            new Scheduling.Expire("a"), new List<Listed>(), new Dictionary<string, int[]>(), ImmutableList.Create(1), (1, "a"),
        ];
        object[] requests = [new Circle(new Point(1, 2)), .. contents.Select(content => new Wrapper(content))];

        Assert.All(Forms, form => Assert.All(requests, request => Assert.Null(Objection(Encode(request, form)))));
    }

    [Fact]
    public void Other_types_are_refused_before_they_are_instantiated()
    {
        object[] requests =
            [new Unlisted(), new Wrapper(new Unlisted()), new Wrapper(new List<Unlisted> { new() }), new Wrapper(new Unlisted[] { new() })];
        List<byte[]> payloads = [.. Forms.SelectMany(form => requests.Select(request => Encode(request, form)))];
        var created = Unlisted.Created;

        Assert.All(payloads, payload => Assert.Matches("Unlisted.*akka.smr.allowed-payload-types", Objection(payload)));

        var manifest = Encoding.UTF8.GetBytes(typeof(Unlisted).AssemblyQualifiedName!);
        Assert.NotNull(Objection([1, 1, 0, 0, 0, (byte)manifest.Length, 0, .. manifest, .. "{}"u8]));
        Assert.Equal(created, Unlisted.Created);
    }

    [Fact]
    public void Akkas_serializers_do_not_instantiate_other_types()
    {
        byte[][] payloads =
        [
            EncodeRemotely(new Status.Success(new Unlisted())), EncodeRemotely(new ActorSelectionMessage(new Unlisted(), [])),
            UserPayload.HeadFor(serializerId: 2, typeof(Unlisted).AssemblyQualifiedName!),
        ];
        var created = Unlisted.Created;

        var objections = Array.ConvertAll(payloads, Objection);

        Assert.Equal(created, Unlisted.Created);
        Assert.All(objections, static objection => Assert.Contains("allowed-payload-types", objection, StringComparison.Ordinal));
    }

    [Fact]
    public void Akkas_serializers_read_handled_types()
    {
        var reader = Reader(
            new Handler<Status>(_ => null, isQuery: false), new Handler<string>(_ => null, isQuery: false),
            new Handler<Google.Protobuf.IMessage>(_ => null, isQuery: false));
        Assert.All<object>(
            [new Status.Success(new Label("a")), "text", new Google.Protobuf.WellKnownTypes.Duration()],
            request => Assert.NotNull(reader.ReadFromClient(EncodeRemotely(request), isQuery: false, out _, out _, out _)));
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(11, true)]
    public void Validator_accepts_the_case_of_a_union_from_level_11(int level, bool isAccepted)
    {
        var reader = Reader(new Handler<Request>(_ => null, isQuery: false));

        Assert.All<object>([new Request(new Label("a")), new Label("a")], request => Assert.Equal(
            isAccepted, reader.ReadAtLevel(level, Encode(request, PayloadFormatVersion.Fourth), isQuery: false, out _, out _) is not null));
    }

    [Fact]
    public void Committed_commands_are_not_restricted()
    {
        var (reader, payload) = (Reader(), Encode(new Wrapper(new Unlisted()), PayloadFormatVersion.Second));
        Assert.Null(reader.ReadFromClient(payload, isQuery: false, out _, out _, out _));

        Assert.NotNull(reader.ReadVetted(payload, out _));
        Assert.NotNull(reader.Read(payload, isQuery: false, out _, out _));
        Assert.Null(reader.ReadBackError(payload, isCommand: true));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("akka.smr.restrict-payload-types = on", false)]
    [InlineData("akka.actor.serialization-settings.json.encode-type-names = false", false)]
    public async Task Group_runs_declared_requests_and_rejects_others_if_restricted(string setting, bool isAllowed)
    {
        using var system = ActorSystem.Create("types", ConfigurationFactory.ParseString($$"""
            akka.loglevel = ERROR
            akka.persistence.journal.plugin = "akka.persistence.journal.inmem"
            akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
            akka.smr.group { allow-volatile-journal = on, request-timeout = 60 s }
            akka.smr.groups.g.members = ["n1=akka://types"]
            {{setting}}
            """).WithFallback(SmrDefaults.Config));
        Smr.Get(system).Start("g", Props.Create<Echo>());
        var client = Smr.Get(system).Client("g");

        Assert.Equal(new Label("a"), (await client.Execute<Label>(new Wrapper("a"))).Value);
        Assert.All(
            [await client.Execute<Label>(new Wrapper(new Listed(null))), await client.Query<Label>(new Lookup(new Listed(null)))],
            result =>
            {
                Assert.Equal(isAllowed ? SmrOutcome.Done : SmrOutcome.Rejected, result.Outcome);
                Assert.Equal(isAllowed, result.Detail?.Contains("allowed-payload-types", StringComparison.Ordinal) != true);
                Assert.True(isAllowed || result.Rejection == SmrRejection.NotHandled, $"{result.Rejection}");
                Assert.DoesNotContain("Send it again", result.Detail ?? "", StringComparison.Ordinal);
            });
    }

    [Theory]
    [InlineData("*")]
    [InlineData("Shop*")]
    [InlineData("Shop.Coupon, Shop")]
    public void Malformed_list_entry_is_refused(string name) => Assert.Contains(
        $"allowed-payload-types contains \"{name}\"",
        Assert.Throws<ConfigurationException>(() => SmrSettings.Create($"akka.smr.allowed-payload-types = [\"{name}\"]")).Message,
        StringComparison.Ordinal);

    private byte[] Encode(object request, PayloadFormatVersion form) =>
        UserPayload.Encode(Sys.Serialization, request, PayloadUse.Request, form);

    private byte[] EncodeRemotely(object request) => UserPayload.Encode(
        Sys.Serialization, request, RulesFor.Nested() with { Variant = RemotingSerializers.VariantsOf(Sys.Serialization)[0] });

    private string? Objection(byte[] payload) =>
        Reader().ReadFromClient(payload, isQuery: false, out _, out var invalid, out _) is null ? invalid : null;

    private CommandReader Reader(params Handler[] more)
    {
        var handlers = new HandlerTable();
        Array.ForEach(more, handlers.Add);
        handlers.Add(new Handler<Wrapper>(_ => null, isQuery: false));
        handlers.Add(new Handler<IShape>(_ => null, isQuery: false));
        handlers.Add(new Handler<IDisposable>(_ => null, isQuery: false));
        return new CommandReader(handlers, Sys.Serialization, new NonDeterministicFailure(GetType().Assembly));
    }

    public sealed record Wrapper(object Content);

    public sealed record Lookup(object Content);

    public sealed record Point(int X, int Y);

    public sealed record Circle(Point Center) : IShape
    {
        public int Corners => 0;
    }

    public sealed record Label(string Text);

    public sealed record Listed(Label? Label);

    public sealed class Unlisted : IDisposable
    {
        public Unlisted() => Created++;

        public static int Created { get; private set; }

        public void Dispose()
        {
        }
    }

    private sealed class Echo : StateMachineActor
    {
        public Echo()
        {
            Command<Wrapper>(command => new Label($"{command.Content}"));
            Query<Lookup>(query => new Label($"{query.Content}"));
            Snapshot(() => new Label(""), _ => { });
        }
    }
}

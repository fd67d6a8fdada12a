using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Determinism;

/// <summary>The test kit and a running group report content that is lost in serialization with the same message.</summary>
public sealed class SerializationLossTests
{
    private const string Loss = "Notes._words does not survive serialization: it has 1 item, but is read back with 0.";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public void Determinism_check_names_the_lossy_member_of_a_state_an_event_and_a_command()
    {
        object[] commands = [new Say("tea"), new Forget("tea"), new Notes().With("tea")];
        foreach (var command in commands)
        {
            var thrown = Assert.Throws<DeterminismException>(() => DeterminismCheck.Of<Notebook>(new GetWords(), command));
            Assert.Contains(Loss, thrown.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Simulated_cluster_fails_on_a_lossy_state()
    {
        var thrown = Assert.ThrowsAny<Exception>(
            () => SimulatedCluster.Run<Notebook>(seeds: 1, cluster => cluster.Ask<int>(new Say("tea"))));
        Assert.Contains(Loss, thrown.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void New_group_keeps_a_private_list_across_a_restart_and_names_it_in_the_status() => SimulatedWorld.Run(
        1,
        world =>
        {
            var group = new SimulatedGroup(world, "notes", Props.Create<Notebook>(), ["n1"]);
            group.Start();
            group.Ask<int>("n1", new Say("tea"), Patience);
            var client = Smr.Get(world["n1"].System).Client("notes");

            Assert.False(world.RunUntil(client.TakeSnapshot(), Patience).IsDone);

            var status = world.RunUntil(client.Status(), Patience);
            Assert.StartsWith(Loss, status.SnapshotFault, StringComparison.Ordinal);
            Assert.StartsWith(Loss, status.SerializationLoss, StringComparison.Ordinal);
            world["n1"].Kill();
            group.Start();
            Assert.Equal(2, group.Ask<int>("n1", new Say("milk"), Patience));
        });

    [Fact]
    public void Sender_rejects_a_private_field_that_no_public_member_shows() => SimulatedWorld.Run(
        1,
        world =>
        {
            var group = new SimulatedGroup(world, "notes", Props.Create<Notebook>(), ["n1"]);
            group.Start();

            var rejected = Assert.Throws<SmrRejectedException>(() => group.Ask<int>("n1", new Notes().With("tea"), Patience));

            Assert.Equal(SmrRejection.NotSerializable, rejected.Reason);
            Assert.StartsWith(Loss, rejected.Message, StringComparison.Ordinal);
        });

    public sealed class Notes
    {
        private readonly List<string> _words = [];

        internal int Count() => _words.Count;

        public Notes With(string word)
        {
            _words.Add(word);
            return this;
        }
    }

    public sealed class Notebook : StateMachineActor
    {
        private Notes _notes = new();

        public Notebook()
        {
            Command<Say>(say => _notes.With(say.Word).Count());
            Command<Notes>(notes => notes.Count());
            Command<Forget>(forget =>
            {
                Publish(new Notes().With(forget.Word));
                return null;
            });
            Query<GetWords>(_ => _notes.Count());
            Snapshot(() => _notes, saved => _notes = saved);
        }
    }
}

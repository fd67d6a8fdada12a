namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>A run without nodes, in which the tests of the checks make up their histories.</summary>
internal sealed class ScriptedRun : IRun
{
    // A world belongs to the thread that creates it, which may not be that of the constructor.
    public SimulatedWorld World => field ??= new SimulatedWorld(1);

    public ClientLog Log => field ??= new ClientLog(this, [new Part("group")]);

    public IReadOnlyList<Host> Hosts => [];

    public string Folder => "";

    public string Primary => "";

    public IReadOnlyList<Fork> Forks { get; set; } = [];

    public List<RepeatedCommand> RepeatedCommands { get; } = [];

    public int Release => 0;

    public bool IsFailingOver => false;

    public bool BeginsHeld => false;

    public bool HasSkewedClocks => false;

    public string? Failure { get; private set; }

    public TimeSpan Tick()
    {
        World.RunFor(TimeSpan.FromSeconds(1));
        return World.Now;
    }

    public Host? Pick(SeededRandom random) => null;

    public T Choose<T>(string name, params T[] values) => values[0];

    public void Count(string outcome)
    {
    }

    public void Note(string text)
    {
    }

    public void Fail(string check, string detail) => Failure ??= check;
}

using System.Globalization;
using Akka.Smr.Raft.Log;
using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>One copy of a state machine, which executes commands in sequence under a perturbation.</summary>
internal sealed class PerturbedCopy(InMemoryStateMachine machine, Perturbation perturbation)
{
    private static readonly CultureInfo Other = OtherCulture();

    /// <summary>Executes the commands lazily, one for each enumerated step.</summary>
    public IEnumerable<Step> Execute(IReadOnlyList<Command> commands)
    {
        for (var i = 0; i < commands.Count; i++)
        {
            var (outer, outerUi) = (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture);
            CultureInfo.CurrentCulture = CultureInfo.CurrentUICulture = perturbation == Perturbation.OtherCulture
                ? Other
                : CultureInfo.InvariantCulture;
            Step step;
            try
            {
                step = Execute(commands[i], i + 1);
            }
            finally
            {
                (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (outer, outerUi);
            }

            yield return step;
        }
    }

    private Step Execute(Command command, int number)
    {
        if (command.IsQuery)
            return new Step(CanonicalJson.Of(machine, machine.Ask(command.Message, machine.Position)), CanonicalJson.Of(machine));

        // Every copy has the same log, and therefore the same time and random numbers.
        var time = TimeSpan.FromMilliseconds(number).Ticks;
        var id = new EntryId(new LogIndex(number), new Term(1));
        var entry = new Entry(id, EntryKind.VettedCommand.Strict, time, SimulatedWorld.Epoch.Ticks + time, command.Message);
        if (perturbation == Perturbation.Rollbacks)
        {
            var before = machine.Save();
            machine.Run(entry, command.Message);
            machine.Restore(before, inNewMachine: false);
        }

        var answer = machine.Run(entry, command.Message);
        if (perturbation == Perturbation.Restarts)
            machine.Restore(machine.Save(), inNewMachine: true);
        return new Step(CanonicalJson.Of(machine, answer), CanonicalJson.Of(machine));
    }

    /// <summary>
    /// Returns a culture that differs as much as possible: Turkish has its own casing rules, date format and decimal separator. If .NET has
    /// no culture data, only the last two differ.
    /// </summary>
    private static CultureInfo OtherCulture()
    {
        var culture = (CultureInfo)(TryGetCulture("tr-TR") ?? CultureInfo.InvariantCulture).Clone();
        culture.NumberFormat.NumberDecimalSeparator = culture.NumberFormat.CurrencyDecimalSeparator =
            culture.NumberFormat.PercentDecimalSeparator = ",";
        culture.NumberFormat.NumberGroupSeparator = culture.NumberFormat.CurrencyGroupSeparator =
            culture.NumberFormat.PercentGroupSeparator = ".";
        culture.NumberFormat.NegativeSign = "\u2212";
        culture.DateTimeFormat.ShortDatePattern = "d.MM.yyyy";
        culture.DateTimeFormat.DateSeparator = ".";
        return culture;

        static CultureInfo? TryGetCulture(string name)
        {
            try
            {
                return CultureInfo.GetCultureInfo(name);
            }
            catch (CultureNotFoundException)
            {
                return null;
            }
        }
    }
}

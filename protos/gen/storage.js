/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars*/
import $protobuf from "protobufjs/minimal.js";
import { readerOf as $readerOf } from "../message-reader.ts";
import { MessageWriter as $Writer } from "../message-writer.ts";

// Common aliases
const $Reader = $protobuf.Reader, $util = $protobuf.util;

const $number = (value) => (typeof value === 'number' ? value : value.toNumber());

// Exported root namespace
const $root = $protobuf.roots["storage"] || ($protobuf.roots["storage"] = {});

export const kvorum = $root.kvorum = (() => {

    /**
     * Namespace kvorum.
     * @exports kvorum
     * @namespace
     */
    const kvorum = {};

    kvorum.storage = (function() {

        /**
         * Namespace storage.
         * @memberof kvorum
         * @namespace
         */
        const storage = {};

        storage.v1 = (function() {

            /**
             * Namespace v1.
             * @memberof kvorum.storage
             * @namespace
             */
            const v1 = {};

            v1.Command = (function() {

                /**
                 * Properties of a Command.
                 * @memberof kvorum.storage.v1
                 * @interface ICommand
                 * @property {kvorum.storage.v1.IOrigin|null} [origin] Command origin
                 * @property {kvorum.storage.v1.IAtomic|null} [atomic] Command atomic
                 * @property {kvorum.storage.v1.IOpenSession|null} [openSession] Command openSession
                 * @property {kvorum.storage.v1.ICloseSession|null} [closeSession] Command closeSession
                 * @property {kvorum.storage.v1.ISweepSessions|null} [sweepSessions] Command sweepSessions
                 * @property {kvorum.storage.v1.IExpireEntries|null} [expireEntries] Command expireEntries
                 * @property {kvorum.storage.v1.IAtomic|null} [enqueuingAtomic] Command enqueuingAtomic
                 * @property {kvorum.storage.v1.ICreateDatabase|null} [createDatabase] Command createDatabase
                 * @property {kvorum.storage.v1.IDropDatabase|null} [dropDatabase] Command dropDatabase
                 * @property {kvorum.storage.v1.IClearDatabase|null} [clearDatabase] Command clearDatabase
                 * @property {kvorum.storage.v1.ICreateToken|null} [createToken] Command createToken
                 * @property {kvorum.storage.v1.IRevokeToken|null} [revokeToken] Command revokeToken
                 * @property {kvorum.storage.v1.IAtomic|null} [queueAtomic] Command queueAtomic
                 * @property {kvorum.storage.v1.ISettleMessages|null} [settleMessages] Command settleMessages
                 * @property {kvorum.storage.v1.IChangeDeadLetters|null} [changeDeadLetters] Command changeDeadLetters
                 * @property {kvorum.storage.v1.IRejectMessages|null} [rejectMessages] Command rejectMessages
                 * @property {kvorum.storage.v1.IEndQueueTimers|null} [endQueueTimers] Command endQueueTimers
                 * @property {kvorum.storage.v1.IAtomic|null} [reportingAtomic] Command reportingAtomic
                 * @property {kvorum.storage.v1.IAtomic|null} [separateCommits] Command separateCommits
                 * @property {kvorum.storage.v1.IRaiseClusterVersion|null} [raiseClusterVersion] Command raiseClusterVersion
                 * @property {kvorum.storage.v1.IReclaimRanges|null} [reclaimRanges] Command reclaimRanges
                 * @property {kvorum.storage.v1.IBeginBlob|null} [beginBlob] Command beginBlob
                 * @property {kvorum.storage.v1.IWriteBlob|null} [writeBlob] Command writeBlob
                 * @property {kvorum.storage.v1.IAbortBlob|null} [abortBlob] Command abortBlob
                 * @property {kvorum.storage.v1.IRemoveBlobs|null} [removeBlobs] Command removeBlobs
                 * @property {kvorum.storage.v1.ISetBackup|null} [setBackup] Command setBackup
                 * @property {kvorum.storage.v1.IRecordBackup|null} [recordBackup] Command recordBackup
                 * @property {kvorum.storage.v1.ILoadDatabase|null} [loadDatabase] Command loadDatabase
                 * @property {kvorum.storage.v1.IReplaceDatabase|null} [replaceDatabase] Command replaceDatabase
                 */

                /**
                 * Constructs a new Command.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a Command.
                 * @implements ICommand
                 * @constructor
                 * @param {kvorum.storage.v1.ICommand=} [properties] Properties to set
                 */
                function Command(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Command origin.
                 * @member {kvorum.storage.v1.IOrigin|null|undefined} origin
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.origin = null;

                /**
                 * Command atomic.
                 * @member {kvorum.storage.v1.IAtomic|null|undefined} atomic
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.atomic = null;

                /**
                 * Command openSession.
                 * @member {kvorum.storage.v1.IOpenSession|null|undefined} openSession
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.openSession = null;

                /**
                 * Command closeSession.
                 * @member {kvorum.storage.v1.ICloseSession|null|undefined} closeSession
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.closeSession = null;

                /**
                 * Command sweepSessions.
                 * @member {kvorum.storage.v1.ISweepSessions|null|undefined} sweepSessions
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.sweepSessions = null;

                /**
                 * Command expireEntries.
                 * @member {kvorum.storage.v1.IExpireEntries|null|undefined} expireEntries
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.expireEntries = null;

                /**
                 * Command enqueuingAtomic.
                 * @member {kvorum.storage.v1.IAtomic|null|undefined} enqueuingAtomic
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.enqueuingAtomic = null;

                /**
                 * Command createDatabase.
                 * @member {kvorum.storage.v1.ICreateDatabase|null|undefined} createDatabase
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.createDatabase = null;

                /**
                 * Command dropDatabase.
                 * @member {kvorum.storage.v1.IDropDatabase|null|undefined} dropDatabase
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.dropDatabase = null;

                /**
                 * Command clearDatabase.
                 * @member {kvorum.storage.v1.IClearDatabase|null|undefined} clearDatabase
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.clearDatabase = null;

                /**
                 * Command createToken.
                 * @member {kvorum.storage.v1.ICreateToken|null|undefined} createToken
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.createToken = null;

                /**
                 * Command revokeToken.
                 * @member {kvorum.storage.v1.IRevokeToken|null|undefined} revokeToken
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.revokeToken = null;

                /**
                 * Command queueAtomic.
                 * @member {kvorum.storage.v1.IAtomic|null|undefined} queueAtomic
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.queueAtomic = null;

                /**
                 * Command settleMessages.
                 * @member {kvorum.storage.v1.ISettleMessages|null|undefined} settleMessages
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.settleMessages = null;

                /**
                 * Command changeDeadLetters.
                 * @member {kvorum.storage.v1.IChangeDeadLetters|null|undefined} changeDeadLetters
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.changeDeadLetters = null;

                /**
                 * Command rejectMessages.
                 * @member {kvorum.storage.v1.IRejectMessages|null|undefined} rejectMessages
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.rejectMessages = null;

                /**
                 * Command endQueueTimers.
                 * @member {kvorum.storage.v1.IEndQueueTimers|null|undefined} endQueueTimers
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.endQueueTimers = null;

                /**
                 * Command reportingAtomic.
                 * @member {kvorum.storage.v1.IAtomic|null|undefined} reportingAtomic
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.reportingAtomic = null;

                /**
                 * Command separateCommits.
                 * @member {kvorum.storage.v1.IAtomic|null|undefined} separateCommits
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.separateCommits = null;

                /**
                 * Command raiseClusterVersion.
                 * @member {kvorum.storage.v1.IRaiseClusterVersion|null|undefined} raiseClusterVersion
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.raiseClusterVersion = null;

                /**
                 * Command reclaimRanges.
                 * @member {kvorum.storage.v1.IReclaimRanges|null|undefined} reclaimRanges
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.reclaimRanges = null;

                /**
                 * Command beginBlob.
                 * @member {kvorum.storage.v1.IBeginBlob|null|undefined} beginBlob
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.beginBlob = null;

                /**
                 * Command writeBlob.
                 * @member {kvorum.storage.v1.IWriteBlob|null|undefined} writeBlob
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.writeBlob = null;

                /**
                 * Command abortBlob.
                 * @member {kvorum.storage.v1.IAbortBlob|null|undefined} abortBlob
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.abortBlob = null;

                /**
                 * Command removeBlobs.
                 * @member {kvorum.storage.v1.IRemoveBlobs|null|undefined} removeBlobs
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.removeBlobs = null;

                /**
                 * Command setBackup.
                 * @member {kvorum.storage.v1.ISetBackup|null|undefined} setBackup
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.setBackup = null;

                /**
                 * Command recordBackup.
                 * @member {kvorum.storage.v1.IRecordBackup|null|undefined} recordBackup
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.recordBackup = null;

                /**
                 * Command loadDatabase.
                 * @member {kvorum.storage.v1.ILoadDatabase|null|undefined} loadDatabase
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.loadDatabase = null;

                /**
                 * Command replaceDatabase.
                 * @member {kvorum.storage.v1.IReplaceDatabase|null|undefined} replaceDatabase
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Command.prototype.replaceDatabase = null;

                // OneOf field names bound to virtual getters and setters
                let $oneOfFields;

                /**
                 * Command kind.
                 * @member {"atomic"|"openSession"|"closeSession"|"sweepSessions"|"expireEntries"|"enqueuingAtomic"|"createDatabase"|"dropDatabase"|"clearDatabase"|"createToken"|"revokeToken"|"queueAtomic"|"settleMessages"|"changeDeadLetters"|"rejectMessages"|"endQueueTimers"|"reportingAtomic"|"separateCommits"|"raiseClusterVersion"|"reclaimRanges"|"beginBlob"|"writeBlob"|"abortBlob"|"removeBlobs"|"setBackup"|"recordBackup"|"loadDatabase"|"replaceDatabase"|undefined} kind
                 * @memberof kvorum.storage.v1.Command
                 * @instance
                 */
                Object.defineProperty(Command.prototype, "kind", {
                    get: $util.oneOfGetter($oneOfFields = ["atomic", "openSession", "closeSession", "sweepSessions", "expireEntries", "enqueuingAtomic", "createDatabase", "dropDatabase", "clearDatabase", "createToken", "revokeToken", "queueAtomic", "settleMessages", "changeDeadLetters", "rejectMessages", "endQueueTimers", "reportingAtomic", "separateCommits", "raiseClusterVersion", "reclaimRanges", "beginBlob", "writeBlob", "abortBlob", "removeBlobs", "setBackup", "recordBackup", "loadDatabase", "replaceDatabase"]),
                    set: $util.oneOfSetter($oneOfFields)
                });

                /**
                 * Encodes the specified Command message. Does not implicitly {@link kvorum.storage.v1.Command.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.Command
                 * @static
                 * @param {kvorum.storage.v1.ICommand} message Command message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Command.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.origin != null && Object.hasOwnProperty.call(message, "origin"))
                        $root.kvorum.storage.v1.Origin.encode(message.origin, writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    if (message.atomic != null && Object.hasOwnProperty.call(message, "atomic"))
                        $root.kvorum.storage.v1.Atomic.encode(message.atomic, writer.uint32(/* id 2, wireType 2 =*/18).fork(), q + 1).ldelim();
                    if (message.openSession != null && Object.hasOwnProperty.call(message, "openSession"))
                        $root.kvorum.storage.v1.OpenSession.encode(message.openSession, writer.uint32(/* id 3, wireType 2 =*/26).fork(), q + 1).ldelim();
                    if (message.closeSession != null && Object.hasOwnProperty.call(message, "closeSession"))
                        $root.kvorum.storage.v1.CloseSession.encode(message.closeSession, writer.uint32(/* id 4, wireType 2 =*/34).fork(), q + 1).ldelim();
                    if (message.sweepSessions != null && Object.hasOwnProperty.call(message, "sweepSessions"))
                        $root.kvorum.storage.v1.SweepSessions.encode(message.sweepSessions, writer.uint32(/* id 5, wireType 2 =*/42).fork(), q + 1).ldelim();
                    if (message.expireEntries != null && Object.hasOwnProperty.call(message, "expireEntries"))
                        $root.kvorum.storage.v1.ExpireEntries.encode(message.expireEntries, writer.uint32(/* id 20, wireType 2 =*/162).fork(), q + 1).ldelim();
                    if (message.enqueuingAtomic != null && Object.hasOwnProperty.call(message, "enqueuingAtomic"))
                        $root.kvorum.storage.v1.Atomic.encode(message.enqueuingAtomic, writer.uint32(/* id 30, wireType 2 =*/242).fork(), q + 1).ldelim();
                    if (message.createDatabase != null && Object.hasOwnProperty.call(message, "createDatabase"))
                        $root.kvorum.storage.v1.CreateDatabase.encode(message.createDatabase, writer.uint32(/* id 40, wireType 2 =*/322).fork(), q + 1).ldelim();
                    if (message.dropDatabase != null && Object.hasOwnProperty.call(message, "dropDatabase"))
                        $root.kvorum.storage.v1.DropDatabase.encode(message.dropDatabase, writer.uint32(/* id 41, wireType 2 =*/330).fork(), q + 1).ldelim();
                    if (message.clearDatabase != null && Object.hasOwnProperty.call(message, "clearDatabase"))
                        $root.kvorum.storage.v1.ClearDatabase.encode(message.clearDatabase, writer.uint32(/* id 42, wireType 2 =*/338).fork(), q + 1).ldelim();
                    if (message.createToken != null && Object.hasOwnProperty.call(message, "createToken"))
                        $root.kvorum.storage.v1.CreateToken.encode(message.createToken, writer.uint32(/* id 43, wireType 2 =*/346).fork(), q + 1).ldelim();
                    if (message.revokeToken != null && Object.hasOwnProperty.call(message, "revokeToken"))
                        $root.kvorum.storage.v1.RevokeToken.encode(message.revokeToken, writer.uint32(/* id 44, wireType 2 =*/354).fork(), q + 1).ldelim();
                    if (message.queueAtomic != null && Object.hasOwnProperty.call(message, "queueAtomic"))
                        $root.kvorum.storage.v1.Atomic.encode(message.queueAtomic, writer.uint32(/* id 60, wireType 2 =*/482).fork(), q + 1).ldelim();
                    if (message.settleMessages != null && Object.hasOwnProperty.call(message, "settleMessages"))
                        $root.kvorum.storage.v1.SettleMessages.encode(message.settleMessages, writer.uint32(/* id 61, wireType 2 =*/490).fork(), q + 1).ldelim();
                    if (message.changeDeadLetters != null && Object.hasOwnProperty.call(message, "changeDeadLetters"))
                        $root.kvorum.storage.v1.ChangeDeadLetters.encode(message.changeDeadLetters, writer.uint32(/* id 62, wireType 2 =*/498).fork(), q + 1).ldelim();
                    if (message.rejectMessages != null && Object.hasOwnProperty.call(message, "rejectMessages"))
                        $root.kvorum.storage.v1.RejectMessages.encode(message.rejectMessages, writer.uint32(/* id 63, wireType 2 =*/506).fork(), q + 1).ldelim();
                    if (message.endQueueTimers != null && Object.hasOwnProperty.call(message, "endQueueTimers"))
                        $root.kvorum.storage.v1.EndQueueTimers.encode(message.endQueueTimers, writer.uint32(/* id 64, wireType 2 =*/514).fork(), q + 1).ldelim();
                    if (message.reportingAtomic != null && Object.hasOwnProperty.call(message, "reportingAtomic"))
                        $root.kvorum.storage.v1.Atomic.encode(message.reportingAtomic, writer.uint32(/* id 80, wireType 2 =*/642).fork(), q + 1).ldelim();
                    if (message.separateCommits != null && Object.hasOwnProperty.call(message, "separateCommits"))
                        $root.kvorum.storage.v1.Atomic.encode(message.separateCommits, writer.uint32(/* id 81, wireType 2 =*/650).fork(), q + 1).ldelim();
                    if (message.raiseClusterVersion != null && Object.hasOwnProperty.call(message, "raiseClusterVersion"))
                        $root.kvorum.storage.v1.RaiseClusterVersion.encode(message.raiseClusterVersion, writer.uint32(/* id 100, wireType 2 =*/802).fork(), q + 1).ldelim();
                    if (message.reclaimRanges != null && Object.hasOwnProperty.call(message, "reclaimRanges"))
                        $root.kvorum.storage.v1.ReclaimRanges.encode(message.reclaimRanges, writer.uint32(/* id 101, wireType 2 =*/810).fork(), q + 1).ldelim();
                    if (message.beginBlob != null && Object.hasOwnProperty.call(message, "beginBlob"))
                        $root.kvorum.storage.v1.BeginBlob.encode(message.beginBlob, writer.uint32(/* id 102, wireType 2 =*/818).fork(), q + 1).ldelim();
                    if (message.writeBlob != null && Object.hasOwnProperty.call(message, "writeBlob"))
                        $root.kvorum.storage.v1.WriteBlob.encode(message.writeBlob, writer.uint32(/* id 103, wireType 2 =*/826).fork(), q + 1).ldelim();
                    if (message.abortBlob != null && Object.hasOwnProperty.call(message, "abortBlob"))
                        $root.kvorum.storage.v1.AbortBlob.encode(message.abortBlob, writer.uint32(/* id 104, wireType 2 =*/834).fork(), q + 1).ldelim();
                    if (message.removeBlobs != null && Object.hasOwnProperty.call(message, "removeBlobs"))
                        $root.kvorum.storage.v1.RemoveBlobs.encode(message.removeBlobs, writer.uint32(/* id 105, wireType 2 =*/842).fork(), q + 1).ldelim();
                    if (message.setBackup != null && Object.hasOwnProperty.call(message, "setBackup"))
                        $root.kvorum.storage.v1.SetBackup.encode(message.setBackup, writer.uint32(/* id 120, wireType 2 =*/962).fork(), q + 1).ldelim();
                    if (message.recordBackup != null && Object.hasOwnProperty.call(message, "recordBackup"))
                        $root.kvorum.storage.v1.RecordBackup.encode(message.recordBackup, writer.uint32(/* id 121, wireType 2 =*/970).fork(), q + 1).ldelim();
                    if (message.loadDatabase != null && Object.hasOwnProperty.call(message, "loadDatabase"))
                        $root.kvorum.storage.v1.LoadDatabase.encode(message.loadDatabase, writer.uint32(/* id 130, wireType 2 =*/1042).fork(), q + 1).ldelim();
                    if (message.replaceDatabase != null && Object.hasOwnProperty.call(message, "replaceDatabase"))
                        $root.kvorum.storage.v1.ReplaceDatabase.encode(message.replaceDatabase, writer.uint32(/* id 170, wireType 2 =*/1362).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a Command message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.Command
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.Command} Command
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Command.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.Command();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.origin = $root.kvorum.storage.v1.Origin.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 2: {
                                message.atomic = $root.kvorum.storage.v1.Atomic.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 3: {
                                message.openSession = $root.kvorum.storage.v1.OpenSession.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 4: {
                                message.closeSession = $root.kvorum.storage.v1.CloseSession.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 5: {
                                message.sweepSessions = $root.kvorum.storage.v1.SweepSessions.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 20: {
                                message.expireEntries = $root.kvorum.storage.v1.ExpireEntries.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 30: {
                                message.enqueuingAtomic = $root.kvorum.storage.v1.Atomic.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 40: {
                                message.createDatabase = $root.kvorum.storage.v1.CreateDatabase.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 41: {
                                message.dropDatabase = $root.kvorum.storage.v1.DropDatabase.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 42: {
                                message.clearDatabase = $root.kvorum.storage.v1.ClearDatabase.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 43: {
                                message.createToken = $root.kvorum.storage.v1.CreateToken.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 44: {
                                message.revokeToken = $root.kvorum.storage.v1.RevokeToken.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 60: {
                                message.queueAtomic = $root.kvorum.storage.v1.Atomic.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 61: {
                                message.settleMessages = $root.kvorum.storage.v1.SettleMessages.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 62: {
                                message.changeDeadLetters = $root.kvorum.storage.v1.ChangeDeadLetters.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 63: {
                                message.rejectMessages = $root.kvorum.storage.v1.RejectMessages.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 64: {
                                message.endQueueTimers = $root.kvorum.storage.v1.EndQueueTimers.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 80: {
                                message.reportingAtomic = $root.kvorum.storage.v1.Atomic.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 81: {
                                message.separateCommits = $root.kvorum.storage.v1.Atomic.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 100: {
                                message.raiseClusterVersion = $root.kvorum.storage.v1.RaiseClusterVersion.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 101: {
                                message.reclaimRanges = $root.kvorum.storage.v1.ReclaimRanges.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 102: {
                                message.beginBlob = $root.kvorum.storage.v1.BeginBlob.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 103: {
                                message.writeBlob = $root.kvorum.storage.v1.WriteBlob.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 104: {
                                message.abortBlob = $root.kvorum.storage.v1.AbortBlob.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 105: {
                                message.removeBlobs = $root.kvorum.storage.v1.RemoveBlobs.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 120: {
                                message.setBackup = $root.kvorum.storage.v1.SetBackup.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 121: {
                                message.recordBackup = $root.kvorum.storage.v1.RecordBackup.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 130: {
                                message.loadDatabase = $root.kvorum.storage.v1.LoadDatabase.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 170: {
                                message.replaceDatabase = $root.kvorum.storage.v1.ReplaceDatabase.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return Command;
            })();

            v1.RaiseClusterVersion = (function() {

                /**
                 * Properties of a RaiseClusterVersion.
                 * @memberof kvorum.storage.v1
                 * @interface IRaiseClusterVersion
                 * @property {number|null} [term] RaiseClusterVersion term
                 * @property {number|null} [version] RaiseClusterVersion version
                 */

                /**
                 * Constructs a new RaiseClusterVersion.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a RaiseClusterVersion.
                 * @implements IRaiseClusterVersion
                 * @constructor
                 * @param {kvorum.storage.v1.IRaiseClusterVersion=} [properties] Properties to set
                 */
                function RaiseClusterVersion(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * RaiseClusterVersion term.
                 * @member {number} term
                 * @memberof kvorum.storage.v1.RaiseClusterVersion
                 * @instance
                 */
                RaiseClusterVersion.prototype.term = 0;

                /**
                 * RaiseClusterVersion version.
                 * @member {number} version
                 * @memberof kvorum.storage.v1.RaiseClusterVersion
                 * @instance
                 */
                RaiseClusterVersion.prototype.version = 0;

                /**
                 * Encodes the specified RaiseClusterVersion message. Does not implicitly {@link kvorum.storage.v1.RaiseClusterVersion.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.RaiseClusterVersion
                 * @static
                 * @param {kvorum.storage.v1.IRaiseClusterVersion} message RaiseClusterVersion message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                RaiseClusterVersion.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.term != null && Object.hasOwnProperty.call(message, "term"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                    if (message.version != null && Object.hasOwnProperty.call(message, "version"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.version);
                    return writer;
                };

                /**
                 * Decodes a RaiseClusterVersion message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.RaiseClusterVersion
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.RaiseClusterVersion} RaiseClusterVersion
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                RaiseClusterVersion.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.RaiseClusterVersion();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.term = $number(reader.uint64());
                                break;
                            }
                        case 2: {
                                message.version = reader.uint32();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return RaiseClusterVersion;
            })();

            v1.LoadDatabase = (function() {

                /**
                 * Properties of a LoadDatabase.
                 * @memberof kvorum.storage.v1
                 * @interface ILoadDatabase
                 * @property {Uint8Array|null} [id] LoadDatabase id
                 * @property {number|null} [step] LoadDatabase step
                 * @property {kvorum.storage.v1.LoadDatabase.IBegin|null} [begin] LoadDatabase begin
                 * @property {kvorum.storage.v1.LoadDatabase.IRecords|null} [records] LoadDatabase records
                 * @property {kvorum.storage.v1.LoadDatabase.IBlobChunk|null} [blobChunk] LoadDatabase blobChunk
                 * @property {kvorum.storage.v1.LoadDatabase.IPublish|null} [publish] LoadDatabase publish
                 */

                /**
                 * Constructs a new LoadDatabase.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a LoadDatabase.
                 * @implements ILoadDatabase
                 * @constructor
                 * @param {kvorum.storage.v1.ILoadDatabase=} [properties] Properties to set
                 */
                function LoadDatabase(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * LoadDatabase id.
                 * @member {Uint8Array} id
                 * @memberof kvorum.storage.v1.LoadDatabase
                 * @instance
                 */
                LoadDatabase.prototype.id = $util.newBuffer([]);

                /**
                 * LoadDatabase step.
                 * @member {number} step
                 * @memberof kvorum.storage.v1.LoadDatabase
                 * @instance
                 */
                LoadDatabase.prototype.step = 0;

                /**
                 * LoadDatabase begin.
                 * @member {kvorum.storage.v1.LoadDatabase.IBegin|null|undefined} begin
                 * @memberof kvorum.storage.v1.LoadDatabase
                 * @instance
                 */
                LoadDatabase.prototype.begin = null;

                /**
                 * LoadDatabase records.
                 * @member {kvorum.storage.v1.LoadDatabase.IRecords|null|undefined} records
                 * @memberof kvorum.storage.v1.LoadDatabase
                 * @instance
                 */
                LoadDatabase.prototype.records = null;

                /**
                 * LoadDatabase blobChunk.
                 * @member {kvorum.storage.v1.LoadDatabase.IBlobChunk|null|undefined} blobChunk
                 * @memberof kvorum.storage.v1.LoadDatabase
                 * @instance
                 */
                LoadDatabase.prototype.blobChunk = null;

                /**
                 * LoadDatabase publish.
                 * @member {kvorum.storage.v1.LoadDatabase.IPublish|null|undefined} publish
                 * @memberof kvorum.storage.v1.LoadDatabase
                 * @instance
                 */
                LoadDatabase.prototype.publish = null;

                // OneOf field names bound to virtual getters and setters
                let $oneOfFields;

                /**
                 * LoadDatabase action.
                 * @member {"begin"|"records"|"blobChunk"|"publish"|undefined} action
                 * @memberof kvorum.storage.v1.LoadDatabase
                 * @instance
                 */
                Object.defineProperty(LoadDatabase.prototype, "action", {
                    get: $util.oneOfGetter($oneOfFields = ["begin", "records", "blobChunk", "publish"]),
                    set: $util.oneOfSetter($oneOfFields)
                });

                /**
                 * Encodes the specified LoadDatabase message. Does not implicitly {@link kvorum.storage.v1.LoadDatabase.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.LoadDatabase
                 * @static
                 * @param {kvorum.storage.v1.ILoadDatabase} message LoadDatabase message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                LoadDatabase.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.id != null && Object.hasOwnProperty.call(message, "id"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.id);
                    if (message.step != null && Object.hasOwnProperty.call(message, "step"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.step);
                    if (message.begin != null && Object.hasOwnProperty.call(message, "begin"))
                        $root.kvorum.storage.v1.LoadDatabase.Begin.encode(message.begin, writer.uint32(/* id 3, wireType 2 =*/26).fork(), q + 1).ldelim();
                    if (message.records != null && Object.hasOwnProperty.call(message, "records"))
                        $root.kvorum.storage.v1.LoadDatabase.Records.encode(message.records, writer.uint32(/* id 4, wireType 2 =*/34).fork(), q + 1).ldelim();
                    if (message.blobChunk != null && Object.hasOwnProperty.call(message, "blobChunk"))
                        $root.kvorum.storage.v1.LoadDatabase.BlobChunk.encode(message.blobChunk, writer.uint32(/* id 5, wireType 2 =*/42).fork(), q + 1).ldelim();
                    if (message.publish != null && Object.hasOwnProperty.call(message, "publish"))
                        $root.kvorum.storage.v1.LoadDatabase.Publish.encode(message.publish, writer.uint32(/* id 6, wireType 2 =*/50).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a LoadDatabase message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.LoadDatabase
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.LoadDatabase} LoadDatabase
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                LoadDatabase.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.LoadDatabase();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.id = reader.bytes();
                                break;
                            }
                        case 2: {
                                message.step = $number(reader.uint64());
                                break;
                            }
                        case 3: {
                                message.begin = $root.kvorum.storage.v1.LoadDatabase.Begin.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 4: {
                                message.records = $root.kvorum.storage.v1.LoadDatabase.Records.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 5: {
                                message.blobChunk = $root.kvorum.storage.v1.LoadDatabase.BlobChunk.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 6: {
                                message.publish = $root.kvorum.storage.v1.LoadDatabase.Publish.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                LoadDatabase.Begin = (function() {

                    /**
                     * Properties of a Begin.
                     * @memberof kvorum.storage.v1.LoadDatabase
                     * @interface IBegin
                     * @property {string|null} [name] Begin name
                     */

                    /**
                     * Constructs a new Begin.
                     * @memberof kvorum.storage.v1.LoadDatabase
                     * @classdesc Represents a Begin.
                     * @implements IBegin
                     * @constructor
                     * @param {kvorum.storage.v1.LoadDatabase.IBegin=} [properties] Properties to set
                     */
                    function Begin(properties) {
                        if (properties)
                            for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                                if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                    this[keys[i]] = properties[keys[i]];
                    }

                    /**
                     * Begin name.
                     * @member {string} name
                     * @memberof kvorum.storage.v1.LoadDatabase.Begin
                     * @instance
                     */
                    Begin.prototype.name = "";

                    /**
                     * Encodes the specified Begin message. Does not implicitly {@link kvorum.storage.v1.LoadDatabase.Begin.verify|verify} messages.
                     * @function encode
                     * @memberof kvorum.storage.v1.LoadDatabase.Begin
                     * @static
                     * @param {kvorum.storage.v1.LoadDatabase.IBegin} message Begin message or plain object to encode
                     * @param {$protobuf.Writer} [writer] Writer to encode to
                     * @returns {$protobuf.Writer} Writer
                     */
                    Begin.encode = function encode(message, writer, q) {
                        if (!writer)
                            writer = $Writer.create();
                        if (q === undefined)
                            q = 0;
                        if (q > $util.recursionLimit)
                            throw Error("max depth exceeded");
                        if (message.name != null && Object.hasOwnProperty.call(message, "name"))
                            writer.uint32(/* id 1, wireType 2 =*/10).string(message.name);
                        return writer;
                    };

                    /**
                     * Decodes a Begin message from the specified reader or buffer.
                     * @function decode
                     * @memberof kvorum.storage.v1.LoadDatabase.Begin
                     * @static
                     * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                     * @param {number} [length] Message length if known beforehand
                     * @returns {kvorum.storage.v1.LoadDatabase.Begin} Begin
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    Begin.decode = function decode(reader, length, error, long) {
                        if (!(reader instanceof $Reader))
                            reader = $readerOf(reader);
                        if (long === undefined)
                            long = 0;
                        if (long > $Reader.recursionLimit)
                            throw Error("maximum nesting depth exceeded");
                        let end, message;
                        if (length === undefined)
                            end = reader.len;
                        else {
                            end = reader.pos + length;
                            if (end > reader.len)
                                throw RangeError("index out of range");
                            length = reader.len;
                            reader.len = end;
                        }
                        message = new $root.kvorum.storage.v1.LoadDatabase.Begin();
                        while (reader.pos < end) {
                            let tag = reader.uint32();
                            if (tag === error)
                                break;
                            switch (tag >>> 3) {
                            case 1: {
                                    message.name = reader.string();
                                    break;
                                }
                            default:
                                reader.skipType(tag & 7, long);
                                break;
                            }
                        }
                        if (length !== undefined) {
                            if (reader.pos !== end)
                                throw RangeError("index out of range");
                            reader.len = length;
                        }
                        return message;
                    };

                    return Begin;
                })();

                LoadDatabase.Records = (function() {

                    /**
                     * Properties of a Records.
                     * @memberof kvorum.storage.v1.LoadDatabase
                     * @interface IRecords
                     * @property {Uint8Array|null} [chunk] Records chunk
                     */

                    /**
                     * Constructs a new Records.
                     * @memberof kvorum.storage.v1.LoadDatabase
                     * @classdesc Represents a Records.
                     * @implements IRecords
                     * @constructor
                     * @param {kvorum.storage.v1.LoadDatabase.IRecords=} [properties] Properties to set
                     */
                    function Records(properties) {
                        if (properties)
                            for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                                if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                    this[keys[i]] = properties[keys[i]];
                    }

                    /**
                     * Records chunk.
                     * @member {Uint8Array} chunk
                     * @memberof kvorum.storage.v1.LoadDatabase.Records
                     * @instance
                     */
                    Records.prototype.chunk = $util.newBuffer([]);

                    /**
                     * Encodes the specified Records message. Does not implicitly {@link kvorum.storage.v1.LoadDatabase.Records.verify|verify} messages.
                     * @function encode
                     * @memberof kvorum.storage.v1.LoadDatabase.Records
                     * @static
                     * @param {kvorum.storage.v1.LoadDatabase.IRecords} message Records message or plain object to encode
                     * @param {$protobuf.Writer} [writer] Writer to encode to
                     * @returns {$protobuf.Writer} Writer
                     */
                    Records.encode = function encode(message, writer, q) {
                        if (!writer)
                            writer = $Writer.create();
                        if (q === undefined)
                            q = 0;
                        if (q > $util.recursionLimit)
                            throw Error("max depth exceeded");
                        if (message.chunk != null && Object.hasOwnProperty.call(message, "chunk"))
                            writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.chunk);
                        return writer;
                    };

                    /**
                     * Decodes a Records message from the specified reader or buffer.
                     * @function decode
                     * @memberof kvorum.storage.v1.LoadDatabase.Records
                     * @static
                     * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                     * @param {number} [length] Message length if known beforehand
                     * @returns {kvorum.storage.v1.LoadDatabase.Records} Records
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    Records.decode = function decode(reader, length, error, long) {
                        if (!(reader instanceof $Reader))
                            reader = $readerOf(reader);
                        if (long === undefined)
                            long = 0;
                        if (long > $Reader.recursionLimit)
                            throw Error("maximum nesting depth exceeded");
                        let end, message;
                        if (length === undefined)
                            end = reader.len;
                        else {
                            end = reader.pos + length;
                            if (end > reader.len)
                                throw RangeError("index out of range");
                            length = reader.len;
                            reader.len = end;
                        }
                        message = new $root.kvorum.storage.v1.LoadDatabase.Records();
                        while (reader.pos < end) {
                            let tag = reader.uint32();
                            if (tag === error)
                                break;
                            switch (tag >>> 3) {
                            case 1: {
                                    message.chunk = reader.bytes();
                                    break;
                                }
                            default:
                                reader.skipType(tag & 7, long);
                                break;
                            }
                        }
                        if (length !== undefined) {
                            if (reader.pos !== end)
                                throw RangeError("index out of range");
                            reader.len = length;
                        }
                        return message;
                    };

                    return Records;
                })();

                LoadDatabase.BlobChunk = (function() {

                    /**
                     * Properties of a BlobChunk.
                     * @memberof kvorum.storage.v1.LoadDatabase
                     * @interface IBlobChunk
                     * @property {Uint8Array|null} [key] BlobChunk key
                     * @property {number|null} [number] BlobChunk number
                     * @property {Uint8Array|null} [data] BlobChunk data
                     * @property {number|null} [expiresAtMs] BlobChunk expiresAtMs
                     */

                    /**
                     * Constructs a new BlobChunk.
                     * @memberof kvorum.storage.v1.LoadDatabase
                     * @classdesc Represents a BlobChunk.
                     * @implements IBlobChunk
                     * @constructor
                     * @param {kvorum.storage.v1.LoadDatabase.IBlobChunk=} [properties] Properties to set
                     */
                    function BlobChunk(properties) {
                        if (properties)
                            for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                                if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                    this[keys[i]] = properties[keys[i]];
                    }

                    /**
                     * BlobChunk key.
                     * @member {Uint8Array} key
                     * @memberof kvorum.storage.v1.LoadDatabase.BlobChunk
                     * @instance
                     */
                    BlobChunk.prototype.key = $util.newBuffer([]);

                    /**
                     * BlobChunk number.
                     * @member {number} number
                     * @memberof kvorum.storage.v1.LoadDatabase.BlobChunk
                     * @instance
                     */
                    BlobChunk.prototype.number = 0;

                    /**
                     * BlobChunk data.
                     * @member {Uint8Array} data
                     * @memberof kvorum.storage.v1.LoadDatabase.BlobChunk
                     * @instance
                     */
                    BlobChunk.prototype.data = $util.newBuffer([]);

                    /**
                     * BlobChunk expiresAtMs.
                     * @member {number} expiresAtMs
                     * @memberof kvorum.storage.v1.LoadDatabase.BlobChunk
                     * @instance
                     */
                    BlobChunk.prototype.expiresAtMs = 0;

                    /**
                     * Encodes the specified BlobChunk message. Does not implicitly {@link kvorum.storage.v1.LoadDatabase.BlobChunk.verify|verify} messages.
                     * @function encode
                     * @memberof kvorum.storage.v1.LoadDatabase.BlobChunk
                     * @static
                     * @param {kvorum.storage.v1.LoadDatabase.IBlobChunk} message BlobChunk message or plain object to encode
                     * @param {$protobuf.Writer} [writer] Writer to encode to
                     * @returns {$protobuf.Writer} Writer
                     */
                    BlobChunk.encode = function encode(message, writer, q) {
                        if (!writer)
                            writer = $Writer.create();
                        if (q === undefined)
                            q = 0;
                        if (q > $util.recursionLimit)
                            throw Error("max depth exceeded");
                        if (message.key != null && Object.hasOwnProperty.call(message, "key"))
                            writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.key);
                        if (message.number != null && Object.hasOwnProperty.call(message, "number"))
                            writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.number);
                        if (message.data != null && Object.hasOwnProperty.call(message, "data"))
                            writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.data);
                        if (message.expiresAtMs != null && Object.hasOwnProperty.call(message, "expiresAtMs"))
                            writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.expiresAtMs);
                        return writer;
                    };

                    /**
                     * Decodes a BlobChunk message from the specified reader or buffer.
                     * @function decode
                     * @memberof kvorum.storage.v1.LoadDatabase.BlobChunk
                     * @static
                     * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                     * @param {number} [length] Message length if known beforehand
                     * @returns {kvorum.storage.v1.LoadDatabase.BlobChunk} BlobChunk
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    BlobChunk.decode = function decode(reader, length, error, long) {
                        if (!(reader instanceof $Reader))
                            reader = $readerOf(reader);
                        if (long === undefined)
                            long = 0;
                        if (long > $Reader.recursionLimit)
                            throw Error("maximum nesting depth exceeded");
                        let end, message;
                        if (length === undefined)
                            end = reader.len;
                        else {
                            end = reader.pos + length;
                            if (end > reader.len)
                                throw RangeError("index out of range");
                            length = reader.len;
                            reader.len = end;
                        }
                        message = new $root.kvorum.storage.v1.LoadDatabase.BlobChunk();
                        while (reader.pos < end) {
                            let tag = reader.uint32();
                            if (tag === error)
                                break;
                            switch (tag >>> 3) {
                            case 1: {
                                    message.key = reader.bytes();
                                    break;
                                }
                            case 2: {
                                    message.number = reader.uint32();
                                    break;
                                }
                            case 3: {
                                    message.data = reader.bytes();
                                    break;
                                }
                            case 4: {
                                    message.expiresAtMs = $number(reader.uint64());
                                    break;
                                }
                            default:
                                reader.skipType(tag & 7, long);
                                break;
                            }
                        }
                        if (length !== undefined) {
                            if (reader.pos !== end)
                                throw RangeError("index out of range");
                            reader.len = length;
                        }
                        return message;
                    };

                    return BlobChunk;
                })();

                LoadDatabase.Publish = (function() {

                    /**
                     * Properties of a Publish.
                     * @memberof kvorum.storage.v1.LoadDatabase
                     * @interface IPublish
                     */

                    /**
                     * Constructs a new Publish.
                     * @memberof kvorum.storage.v1.LoadDatabase
                     * @classdesc Represents a Publish.
                     * @implements IPublish
                     * @constructor
                     * @param {kvorum.storage.v1.LoadDatabase.IPublish=} [properties] Properties to set
                     */
                    function Publish(properties) {
                        if (properties)
                            for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                                if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                    this[keys[i]] = properties[keys[i]];
                    }

                    /**
                     * Encodes the specified Publish message. Does not implicitly {@link kvorum.storage.v1.LoadDatabase.Publish.verify|verify} messages.
                     * @function encode
                     * @memberof kvorum.storage.v1.LoadDatabase.Publish
                     * @static
                     * @param {kvorum.storage.v1.LoadDatabase.IPublish} message Publish message or plain object to encode
                     * @param {$protobuf.Writer} [writer] Writer to encode to
                     * @returns {$protobuf.Writer} Writer
                     */
                    Publish.encode = function encode(message, writer, q) {
                        if (!writer)
                            writer = $Writer.create();
                        if (q === undefined)
                            q = 0;
                        if (q > $util.recursionLimit)
                            throw Error("max depth exceeded");
                        return writer;
                    };

                    /**
                     * Decodes a Publish message from the specified reader or buffer.
                     * @function decode
                     * @memberof kvorum.storage.v1.LoadDatabase.Publish
                     * @static
                     * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                     * @param {number} [length] Message length if known beforehand
                     * @returns {kvorum.storage.v1.LoadDatabase.Publish} Publish
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    Publish.decode = function decode(reader, length, error, long) {
                        if (!(reader instanceof $Reader))
                            reader = $readerOf(reader);
                        if (long === undefined)
                            long = 0;
                        if (long > $Reader.recursionLimit)
                            throw Error("maximum nesting depth exceeded");
                        let end, message;
                        if (length === undefined)
                            end = reader.len;
                        else {
                            end = reader.pos + length;
                            if (end > reader.len)
                                throw RangeError("index out of range");
                            length = reader.len;
                            reader.len = end;
                        }
                        message = new $root.kvorum.storage.v1.LoadDatabase.Publish();
                        while (reader.pos < end) {
                            let tag = reader.uint32();
                            if (tag === error)
                                break;
                            switch (tag >>> 3) {
                            default:
                                reader.skipType(tag & 7, long);
                                break;
                            }
                        }
                        if (length !== undefined) {
                            if (reader.pos !== end)
                                throw RangeError("index out of range");
                            reader.len = length;
                        }
                        return message;
                    };

                    return Publish;
                })();

                return LoadDatabase;
            })();

            v1.OpenSession = (function() {

                /**
                 * Properties of an OpenSession.
                 * @memberof kvorum.storage.v1
                 * @interface IOpenSession
                 * @property {number|null} [ttlMs] OpenSession ttlMs
                 * @property {number|null} [database] OpenSession database
                 */

                /**
                 * Constructs a new OpenSession.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents an OpenSession.
                 * @implements IOpenSession
                 * @constructor
                 * @param {kvorum.storage.v1.IOpenSession=} [properties] Properties to set
                 */
                function OpenSession(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * OpenSession ttlMs.
                 * @member {number} ttlMs
                 * @memberof kvorum.storage.v1.OpenSession
                 * @instance
                 */
                OpenSession.prototype.ttlMs = 0;

                /**
                 * OpenSession database.
                 * @member {number} database
                 * @memberof kvorum.storage.v1.OpenSession
                 * @instance
                 */
                OpenSession.prototype.database = 0;

                /**
                 * Encodes the specified OpenSession message. Does not implicitly {@link kvorum.storage.v1.OpenSession.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.OpenSession
                 * @static
                 * @param {kvorum.storage.v1.IOpenSession} message OpenSession message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                OpenSession.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.ttlMs != null && Object.hasOwnProperty.call(message, "ttlMs"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.ttlMs);
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 40, wireType 0 =*/320).uint32(message.database);
                    return writer;
                };

                /**
                 * Decodes an OpenSession message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.OpenSession
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.OpenSession} OpenSession
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                OpenSession.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.OpenSession();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.ttlMs = $number(reader.uint64());
                                break;
                            }
                        case 40: {
                                message.database = reader.uint32();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return OpenSession;
            })();

            v1.CloseSession = (function() {

                /**
                 * Properties of a CloseSession.
                 * @memberof kvorum.storage.v1
                 * @interface ICloseSession
                 * @property {number|null} [session] CloseSession session
                 * @property {number|null} [database] CloseSession database
                 */

                /**
                 * Constructs a new CloseSession.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a CloseSession.
                 * @implements ICloseSession
                 * @constructor
                 * @param {kvorum.storage.v1.ICloseSession=} [properties] Properties to set
                 */
                function CloseSession(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * CloseSession session.
                 * @member {number} session
                 * @memberof kvorum.storage.v1.CloseSession
                 * @instance
                 */
                CloseSession.prototype.session = 0;

                /**
                 * CloseSession database.
                 * @member {number} database
                 * @memberof kvorum.storage.v1.CloseSession
                 * @instance
                 */
                CloseSession.prototype.database = 0;

                /**
                 * Encodes the specified CloseSession message. Does not implicitly {@link kvorum.storage.v1.CloseSession.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.CloseSession
                 * @static
                 * @param {kvorum.storage.v1.ICloseSession} message CloseSession message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                CloseSession.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.session != null && Object.hasOwnProperty.call(message, "session"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.session);
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 40, wireType 0 =*/320).uint32(message.database);
                    return writer;
                };

                /**
                 * Decodes a CloseSession message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.CloseSession
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.CloseSession} CloseSession
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                CloseSession.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.CloseSession();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.session = $number(reader.uint64());
                                break;
                            }
                        case 40: {
                                message.database = reader.uint32();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return CloseSession;
            })();

            v1.SweepSessions = (function() {

                /**
                 * Properties of a SweepSessions.
                 * @memberof kvorum.storage.v1
                 * @interface ISweepSessions
                 * @property {number|null} [term] SweepSessions term
                 */

                /**
                 * Constructs a new SweepSessions.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a SweepSessions.
                 * @implements ISweepSessions
                 * @constructor
                 * @param {kvorum.storage.v1.ISweepSessions=} [properties] Properties to set
                 */
                function SweepSessions(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * SweepSessions term.
                 * @member {number} term
                 * @memberof kvorum.storage.v1.SweepSessions
                 * @instance
                 */
                SweepSessions.prototype.term = 0;

                /**
                 * Encodes the specified SweepSessions message. Does not implicitly {@link kvorum.storage.v1.SweepSessions.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.SweepSessions
                 * @static
                 * @param {kvorum.storage.v1.ISweepSessions} message SweepSessions message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SweepSessions.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.term != null && Object.hasOwnProperty.call(message, "term"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                    return writer;
                };

                /**
                 * Decodes a SweepSessions message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.SweepSessions
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.SweepSessions} SweepSessions
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SweepSessions.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.SweepSessions();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.term = $number(reader.uint64());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return SweepSessions;
            })();

            v1.ExpireEntries = (function() {

                /**
                 * Properties of an ExpireEntries.
                 * @memberof kvorum.storage.v1
                 * @interface IExpireEntries
                 * @property {number|null} [term] ExpireEntries term
                 * @property {Array.<Uint8Array>|null} [indexKeys] ExpireEntries indexKeys
                 */

                /**
                 * Constructs a new ExpireEntries.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents an ExpireEntries.
                 * @implements IExpireEntries
                 * @constructor
                 * @param {kvorum.storage.v1.IExpireEntries=} [properties] Properties to set
                 */
                function ExpireEntries(properties) {
                    this.indexKeys = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ExpireEntries term.
                 * @member {number} term
                 * @memberof kvorum.storage.v1.ExpireEntries
                 * @instance
                 */
                ExpireEntries.prototype.term = 0;

                /**
                 * ExpireEntries indexKeys.
                 * @member {Array.<Uint8Array>} indexKeys
                 * @memberof kvorum.storage.v1.ExpireEntries
                 * @instance
                 */
                ExpireEntries.prototype.indexKeys = $util.emptyArray;

                /**
                 * Encodes the specified ExpireEntries message. Does not implicitly {@link kvorum.storage.v1.ExpireEntries.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.ExpireEntries
                 * @static
                 * @param {kvorum.storage.v1.IExpireEntries} message ExpireEntries message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ExpireEntries.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.term != null && Object.hasOwnProperty.call(message, "term"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                    if (message.indexKeys != null && message.indexKeys.length)
                        for (let i = 0; i < message.indexKeys.length; ++i)
                            writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.indexKeys[i]);
                    return writer;
                };

                /**
                 * Decodes an ExpireEntries message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.ExpireEntries
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.ExpireEntries} ExpireEntries
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ExpireEntries.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.ExpireEntries();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.term = $number(reader.uint64());
                                break;
                            }
                        case 2: {
                                if (!(message.indexKeys && message.indexKeys.length))
                                    message.indexKeys = [];
                                message.indexKeys.push(reader.bytes());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return ExpireEntries;
            })();

            v1.ReclaimRanges = (function() {

                /**
                 * Properties of a ReclaimRanges.
                 * @memberof kvorum.storage.v1
                 * @interface IReclaimRanges
                 * @property {number|null} [term] ReclaimRanges term
                 * @property {Array.<kvorum.storage.v1.IReclaimStep>|null} [steps] ReclaimRanges steps
                 */

                /**
                 * Constructs a new ReclaimRanges.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a ReclaimRanges.
                 * @implements IReclaimRanges
                 * @constructor
                 * @param {kvorum.storage.v1.IReclaimRanges=} [properties] Properties to set
                 */
                function ReclaimRanges(properties) {
                    this.steps = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ReclaimRanges term.
                 * @member {number} term
                 * @memberof kvorum.storage.v1.ReclaimRanges
                 * @instance
                 */
                ReclaimRanges.prototype.term = 0;

                /**
                 * ReclaimRanges steps.
                 * @member {Array.<kvorum.storage.v1.IReclaimStep>} steps
                 * @memberof kvorum.storage.v1.ReclaimRanges
                 * @instance
                 */
                ReclaimRanges.prototype.steps = $util.emptyArray;

                /**
                 * Encodes the specified ReclaimRanges message. Does not implicitly {@link kvorum.storage.v1.ReclaimRanges.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.ReclaimRanges
                 * @static
                 * @param {kvorum.storage.v1.IReclaimRanges} message ReclaimRanges message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ReclaimRanges.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.term != null && Object.hasOwnProperty.call(message, "term"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                    if (message.steps != null && message.steps.length)
                        for (let i = 0; i < message.steps.length; ++i)
                            $root.kvorum.storage.v1.ReclaimStep.encode(message.steps[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a ReclaimRanges message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.ReclaimRanges
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.ReclaimRanges} ReclaimRanges
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ReclaimRanges.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.ReclaimRanges();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.term = $number(reader.uint64());
                                break;
                            }
                        case 2: {
                                if (!(message.steps && message.steps.length))
                                    message.steps = [];
                                message.steps.push($root.kvorum.storage.v1.ReclaimStep.decode(reader, reader.uint32(), undefined, long + 1));
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return ReclaimRanges;
            })();

            v1.ReclaimStep = (function() {

                /**
                 * Properties of a ReclaimStep.
                 * @memberof kvorum.storage.v1
                 * @interface IReclaimStep
                 * @property {Uint8Array|null} [versionstamp] ReclaimStep versionstamp
                 * @property {Uint8Array|null} [from] ReclaimStep from
                 * @property {Uint8Array|null} [next] ReclaimStep next
                 * @property {Array.<Uint8Array>|null} [keys] ReclaimStep keys
                 */

                /**
                 * Constructs a new ReclaimStep.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a ReclaimStep.
                 * @implements IReclaimStep
                 * @constructor
                 * @param {kvorum.storage.v1.IReclaimStep=} [properties] Properties to set
                 */
                function ReclaimStep(properties) {
                    this.keys = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ReclaimStep versionstamp.
                 * @member {Uint8Array} versionstamp
                 * @memberof kvorum.storage.v1.ReclaimStep
                 * @instance
                 */
                ReclaimStep.prototype.versionstamp = $util.newBuffer([]);

                /**
                 * ReclaimStep from.
                 * @member {Uint8Array} from
                 * @memberof kvorum.storage.v1.ReclaimStep
                 * @instance
                 */
                ReclaimStep.prototype.from = $util.newBuffer([]);

                /**
                 * ReclaimStep next.
                 * @member {Uint8Array} next
                 * @memberof kvorum.storage.v1.ReclaimStep
                 * @instance
                 */
                ReclaimStep.prototype.next = $util.newBuffer([]);

                /**
                 * ReclaimStep keys.
                 * @member {Array.<Uint8Array>} keys
                 * @memberof kvorum.storage.v1.ReclaimStep
                 * @instance
                 */
                ReclaimStep.prototype.keys = $util.emptyArray;

                /**
                 * Encodes the specified ReclaimStep message. Does not implicitly {@link kvorum.storage.v1.ReclaimStep.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.ReclaimStep
                 * @static
                 * @param {kvorum.storage.v1.IReclaimStep} message ReclaimStep message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ReclaimStep.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.versionstamp != null && Object.hasOwnProperty.call(message, "versionstamp"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.versionstamp);
                    if (message.from != null && Object.hasOwnProperty.call(message, "from"))
                        writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.from);
                    if (message.next != null && Object.hasOwnProperty.call(message, "next"))
                        writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.next);
                    if (message.keys != null && message.keys.length)
                        for (let i = 0; i < message.keys.length; ++i)
                            writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.keys[i]);
                    return writer;
                };

                /**
                 * Decodes a ReclaimStep message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.ReclaimStep
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.ReclaimStep} ReclaimStep
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ReclaimStep.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.ReclaimStep();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.versionstamp = reader.bytes();
                                break;
                            }
                        case 2: {
                                message.from = reader.bytes();
                                break;
                            }
                        case 3: {
                                message.next = reader.bytes();
                                break;
                            }
                        case 4: {
                                if (!(message.keys && message.keys.length))
                                    message.keys = [];
                                message.keys.push(reader.bytes());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return ReclaimStep;
            })();

            v1.BeginBlob = (function() {

                /**
                 * Properties of a BeginBlob.
                 * @memberof kvorum.storage.v1
                 * @interface IBeginBlob
                 * @property {number|null} [database] BeginBlob database
                 */

                /**
                 * Constructs a new BeginBlob.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a BeginBlob.
                 * @implements IBeginBlob
                 * @constructor
                 * @param {kvorum.storage.v1.IBeginBlob=} [properties] Properties to set
                 */
                function BeginBlob(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * BeginBlob database.
                 * @member {number} database
                 * @memberof kvorum.storage.v1.BeginBlob
                 * @instance
                 */
                BeginBlob.prototype.database = 0;

                /**
                 * Encodes the specified BeginBlob message. Does not implicitly {@link kvorum.storage.v1.BeginBlob.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.BeginBlob
                 * @static
                 * @param {kvorum.storage.v1.IBeginBlob} message BeginBlob message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                BeginBlob.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.database);
                    return writer;
                };

                /**
                 * Decodes a BeginBlob message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.BeginBlob
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.BeginBlob} BeginBlob
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                BeginBlob.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.BeginBlob();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.database = reader.uint32();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return BeginBlob;
            })();

            v1.WriteBlob = (function() {

                /**
                 * Properties of a WriteBlob.
                 * @memberof kvorum.storage.v1
                 * @interface IWriteBlob
                 * @property {number|null} [database] WriteBlob database
                 * @property {number|null} [blob] WriteBlob blob
                 * @property {number|null} [chunk] WriteBlob chunk
                 * @property {Uint8Array|null} [data] WriteBlob data
                 */

                /**
                 * Constructs a new WriteBlob.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a WriteBlob.
                 * @implements IWriteBlob
                 * @constructor
                 * @param {kvorum.storage.v1.IWriteBlob=} [properties] Properties to set
                 */
                function WriteBlob(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * WriteBlob database.
                 * @member {number} database
                 * @memberof kvorum.storage.v1.WriteBlob
                 * @instance
                 */
                WriteBlob.prototype.database = 0;

                /**
                 * WriteBlob blob.
                 * @member {number} blob
                 * @memberof kvorum.storage.v1.WriteBlob
                 * @instance
                 */
                WriteBlob.prototype.blob = 0;

                /**
                 * WriteBlob chunk.
                 * @member {number} chunk
                 * @memberof kvorum.storage.v1.WriteBlob
                 * @instance
                 */
                WriteBlob.prototype.chunk = 0;

                /**
                 * WriteBlob data.
                 * @member {Uint8Array} data
                 * @memberof kvorum.storage.v1.WriteBlob
                 * @instance
                 */
                WriteBlob.prototype.data = $util.newBuffer([]);

                /**
                 * Encodes the specified WriteBlob message. Does not implicitly {@link kvorum.storage.v1.WriteBlob.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.WriteBlob
                 * @static
                 * @param {kvorum.storage.v1.IWriteBlob} message WriteBlob message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                WriteBlob.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.database);
                    if (message.blob != null && Object.hasOwnProperty.call(message, "blob"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.blob);
                    if (message.chunk != null && Object.hasOwnProperty.call(message, "chunk"))
                        writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.chunk);
                    if (message.data != null && Object.hasOwnProperty.call(message, "data"))
                        writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.data);
                    return writer;
                };

                /**
                 * Decodes a WriteBlob message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.WriteBlob
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.WriteBlob} WriteBlob
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                WriteBlob.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.WriteBlob();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.database = reader.uint32();
                                break;
                            }
                        case 2: {
                                message.blob = $number(reader.uint64());
                                break;
                            }
                        case 3: {
                                message.chunk = reader.uint32();
                                break;
                            }
                        case 4: {
                                message.data = reader.bytes();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return WriteBlob;
            })();

            v1.AbortBlob = (function() {

                /**
                 * Properties of an AbortBlob.
                 * @memberof kvorum.storage.v1
                 * @interface IAbortBlob
                 * @property {number|null} [database] AbortBlob database
                 * @property {number|null} [blob] AbortBlob blob
                 */

                /**
                 * Constructs a new AbortBlob.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents an AbortBlob.
                 * @implements IAbortBlob
                 * @constructor
                 * @param {kvorum.storage.v1.IAbortBlob=} [properties] Properties to set
                 */
                function AbortBlob(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * AbortBlob database.
                 * @member {number} database
                 * @memberof kvorum.storage.v1.AbortBlob
                 * @instance
                 */
                AbortBlob.prototype.database = 0;

                /**
                 * AbortBlob blob.
                 * @member {number} blob
                 * @memberof kvorum.storage.v1.AbortBlob
                 * @instance
                 */
                AbortBlob.prototype.blob = 0;

                /**
                 * Encodes the specified AbortBlob message. Does not implicitly {@link kvorum.storage.v1.AbortBlob.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.AbortBlob
                 * @static
                 * @param {kvorum.storage.v1.IAbortBlob} message AbortBlob message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                AbortBlob.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.database);
                    if (message.blob != null && Object.hasOwnProperty.call(message, "blob"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.blob);
                    return writer;
                };

                /**
                 * Decodes an AbortBlob message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.AbortBlob
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.AbortBlob} AbortBlob
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                AbortBlob.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.AbortBlob();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.database = reader.uint32();
                                break;
                            }
                        case 2: {
                                message.blob = $number(reader.uint64());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return AbortBlob;
            })();

            v1.RemoveBlobs = (function() {

                /**
                 * Properties of a RemoveBlobs.
                 * @memberof kvorum.storage.v1
                 * @interface IRemoveBlobs
                 * @property {number|null} [term] RemoveBlobs term
                 * @property {Array.<number>|null} [blobs] RemoveBlobs blobs
                 */

                /**
                 * Constructs a new RemoveBlobs.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a RemoveBlobs.
                 * @implements IRemoveBlobs
                 * @constructor
                 * @param {kvorum.storage.v1.IRemoveBlobs=} [properties] Properties to set
                 */
                function RemoveBlobs(properties) {
                    this.blobs = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * RemoveBlobs term.
                 * @member {number} term
                 * @memberof kvorum.storage.v1.RemoveBlobs
                 * @instance
                 */
                RemoveBlobs.prototype.term = 0;

                /**
                 * RemoveBlobs blobs.
                 * @member {Array.<number>} blobs
                 * @memberof kvorum.storage.v1.RemoveBlobs
                 * @instance
                 */
                RemoveBlobs.prototype.blobs = $util.emptyArray;

                /**
                 * Encodes the specified RemoveBlobs message. Does not implicitly {@link kvorum.storage.v1.RemoveBlobs.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.RemoveBlobs
                 * @static
                 * @param {kvorum.storage.v1.IRemoveBlobs} message RemoveBlobs message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                RemoveBlobs.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.term != null && Object.hasOwnProperty.call(message, "term"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                    if (message.blobs != null && message.blobs.length) {
                        writer.uint32(/* id 2, wireType 2 =*/18).fork();
                        for (let i = 0; i < message.blobs.length; ++i)
                            writer.uint64(message.blobs[i]);
                        writer.ldelim();
                    }
                    return writer;
                };

                /**
                 * Decodes a RemoveBlobs message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.RemoveBlobs
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.RemoveBlobs} RemoveBlobs
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                RemoveBlobs.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.RemoveBlobs();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.term = $number(reader.uint64());
                                break;
                            }
                        case 2: {
                                if (!(message.blobs && message.blobs.length))
                                    message.blobs = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.blobs.push($number(reader.uint64()));
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.blobs.push($number(reader.uint64()));
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return RemoveBlobs;
            })();

            /**
             * BlobOutcome enum.
             * @name kvorum.storage.v1.BlobOutcome
             * @enum {number}
             * @property {number} BLOB_OUTCOME_UNSPECIFIED=0 BLOB_OUTCOME_UNSPECIFIED value
             * @property {number} BLOB_OUTCOME_DONE=1 BLOB_OUTCOME_DONE value
             * @property {number} BLOB_OUTCOME_NOT_FOUND=2 BLOB_OUTCOME_NOT_FOUND value
             * @property {number} BLOB_OUTCOME_TOO_LARGE=3 BLOB_OUTCOME_TOO_LARGE value
             * @property {number} BLOB_OUTCOME_CHUNK_DIFFERS=4 BLOB_OUTCOME_CHUNK_DIFFERS value
             */
            v1.BlobOutcome = (function() {
                const valuesById = {}, values = Object.create(valuesById);
                values[valuesById[0] = "BLOB_OUTCOME_UNSPECIFIED"] = 0;
                values[valuesById[1] = "BLOB_OUTCOME_DONE"] = 1;
                values[valuesById[2] = "BLOB_OUTCOME_NOT_FOUND"] = 2;
                values[valuesById[3] = "BLOB_OUTCOME_TOO_LARGE"] = 3;
                values[valuesById[4] = "BLOB_OUTCOME_CHUNK_DIFFERS"] = 4;
                return values;
            })();

            v1.BlobResult = (function() {

                /**
                 * Properties of a BlobResult.
                 * @memberof kvorum.storage.v1
                 * @interface IBlobResult
                 * @property {kvorum.storage.v1.BlobOutcome|null} [outcome] BlobResult outcome
                 * @property {number|null} [blob] BlobResult blob
                 */

                /**
                 * Constructs a new BlobResult.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a BlobResult.
                 * @implements IBlobResult
                 * @constructor
                 * @param {kvorum.storage.v1.IBlobResult=} [properties] Properties to set
                 */
                function BlobResult(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * BlobResult outcome.
                 * @member {kvorum.storage.v1.BlobOutcome} outcome
                 * @memberof kvorum.storage.v1.BlobResult
                 * @instance
                 */
                BlobResult.prototype.outcome = 0;

                /**
                 * BlobResult blob.
                 * @member {number} blob
                 * @memberof kvorum.storage.v1.BlobResult
                 * @instance
                 */
                BlobResult.prototype.blob = 0;

                /**
                 * Encodes the specified BlobResult message. Does not implicitly {@link kvorum.storage.v1.BlobResult.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.BlobResult
                 * @static
                 * @param {kvorum.storage.v1.IBlobResult} message BlobResult message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                BlobResult.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.outcome != null && Object.hasOwnProperty.call(message, "outcome"))
                        writer.uint32(/* id 1, wireType 0 =*/8).int32(message.outcome);
                    if (message.blob != null && Object.hasOwnProperty.call(message, "blob"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.blob);
                    return writer;
                };

                /**
                 * Decodes a BlobResult message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.BlobResult
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.BlobResult} BlobResult
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                BlobResult.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.BlobResult();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.outcome = reader.int32();
                                break;
                            }
                        case 2: {
                                message.blob = $number(reader.uint64());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return BlobResult;
            })();

            v1.SetBackup = (function() {

                /**
                 * Properties of a SetBackup.
                 * @memberof kvorum.storage.v1
                 * @interface ISetBackup
                 * @property {kvorum.storage.v1.IBackupSetting|null} [setting] SetBackup setting
                 */

                /**
                 * Constructs a new SetBackup.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a SetBackup.
                 * @implements ISetBackup
                 * @constructor
                 * @param {kvorum.storage.v1.ISetBackup=} [properties] Properties to set
                 */
                function SetBackup(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * SetBackup setting.
                 * @member {kvorum.storage.v1.IBackupSetting|null|undefined} setting
                 * @memberof kvorum.storage.v1.SetBackup
                 * @instance
                 */
                SetBackup.prototype.setting = null;

                /**
                 * Encodes the specified SetBackup message. Does not implicitly {@link kvorum.storage.v1.SetBackup.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.SetBackup
                 * @static
                 * @param {kvorum.storage.v1.ISetBackup} message SetBackup message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SetBackup.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.setting != null && Object.hasOwnProperty.call(message, "setting"))
                        $root.kvorum.storage.v1.BackupSetting.encode(message.setting, writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a SetBackup message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.SetBackup
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.SetBackup} SetBackup
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SetBackup.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.SetBackup();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.setting = $root.kvorum.storage.v1.BackupSetting.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return SetBackup;
            })();

            v1.BackupSet = (function() {

                /**
                 * Properties of a BackupSet.
                 * @memberof kvorum.storage.v1
                 * @interface IBackupSet
                 */

                /**
                 * Constructs a new BackupSet.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a BackupSet.
                 * @implements IBackupSet
                 * @constructor
                 * @param {kvorum.storage.v1.IBackupSet=} [properties] Properties to set
                 */
                function BackupSet(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Encodes the specified BackupSet message. Does not implicitly {@link kvorum.storage.v1.BackupSet.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.BackupSet
                 * @static
                 * @param {kvorum.storage.v1.IBackupSet} message BackupSet message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                BackupSet.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    return writer;
                };

                /**
                 * Decodes a BackupSet message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.BackupSet
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.BackupSet} BackupSet
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                BackupSet.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.BackupSet();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return BackupSet;
            })();

            v1.RecordBackup = (function() {

                /**
                 * Properties of a RecordBackup.
                 * @memberof kvorum.storage.v1
                 * @interface IRecordBackup
                 * @property {number|null} [term] RecordBackup term
                 * @property {number|null} [setAt] RecordBackup setAt
                 * @property {kvorum.storage.v1.IBackupProgress|null} [progress] RecordBackup progress
                 */

                /**
                 * Constructs a new RecordBackup.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a RecordBackup.
                 * @implements IRecordBackup
                 * @constructor
                 * @param {kvorum.storage.v1.IRecordBackup=} [properties] Properties to set
                 */
                function RecordBackup(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * RecordBackup term.
                 * @member {number} term
                 * @memberof kvorum.storage.v1.RecordBackup
                 * @instance
                 */
                RecordBackup.prototype.term = 0;

                /**
                 * RecordBackup setAt.
                 * @member {number} setAt
                 * @memberof kvorum.storage.v1.RecordBackup
                 * @instance
                 */
                RecordBackup.prototype.setAt = 0;

                /**
                 * RecordBackup progress.
                 * @member {kvorum.storage.v1.IBackupProgress|null|undefined} progress
                 * @memberof kvorum.storage.v1.RecordBackup
                 * @instance
                 */
                RecordBackup.prototype.progress = null;

                /**
                 * Encodes the specified RecordBackup message. Does not implicitly {@link kvorum.storage.v1.RecordBackup.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.RecordBackup
                 * @static
                 * @param {kvorum.storage.v1.IRecordBackup} message RecordBackup message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                RecordBackup.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.term != null && Object.hasOwnProperty.call(message, "term"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                    if (message.setAt != null && Object.hasOwnProperty.call(message, "setAt"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.setAt);
                    if (message.progress != null && Object.hasOwnProperty.call(message, "progress"))
                        $root.kvorum.storage.v1.BackupProgress.encode(message.progress, writer.uint32(/* id 3, wireType 2 =*/26).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a RecordBackup message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.RecordBackup
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.RecordBackup} RecordBackup
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                RecordBackup.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.RecordBackup();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.term = $number(reader.uint64());
                                break;
                            }
                        case 2: {
                                message.setAt = $number(reader.uint64());
                                break;
                            }
                        case 3: {
                                message.progress = $root.kvorum.storage.v1.BackupProgress.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return RecordBackup;
            })();

            v1.BackupState = (function() {

                /**
                 * Properties of a BackupState.
                 * @memberof kvorum.storage.v1
                 * @interface IBackupState
                 * @property {kvorum.storage.v1.IBackupSetting|null} [setting] BackupState setting
                 * @property {number|null} [setAt] BackupState setAt
                 * @property {kvorum.storage.v1.IBackupProgress|null} [progress] BackupState progress
                 */

                /**
                 * Constructs a new BackupState.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a BackupState.
                 * @implements IBackupState
                 * @constructor
                 * @param {kvorum.storage.v1.IBackupState=} [properties] Properties to set
                 */
                function BackupState(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * BackupState setting.
                 * @member {kvorum.storage.v1.IBackupSetting|null|undefined} setting
                 * @memberof kvorum.storage.v1.BackupState
                 * @instance
                 */
                BackupState.prototype.setting = null;

                /**
                 * BackupState setAt.
                 * @member {number} setAt
                 * @memberof kvorum.storage.v1.BackupState
                 * @instance
                 */
                BackupState.prototype.setAt = 0;

                /**
                 * BackupState progress.
                 * @member {kvorum.storage.v1.IBackupProgress|null|undefined} progress
                 * @memberof kvorum.storage.v1.BackupState
                 * @instance
                 */
                BackupState.prototype.progress = null;

                /**
                 * Encodes the specified BackupState message. Does not implicitly {@link kvorum.storage.v1.BackupState.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.BackupState
                 * @static
                 * @param {kvorum.storage.v1.IBackupState} message BackupState message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                BackupState.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.setting != null && Object.hasOwnProperty.call(message, "setting"))
                        $root.kvorum.storage.v1.BackupSetting.encode(message.setting, writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    if (message.setAt != null && Object.hasOwnProperty.call(message, "setAt"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.setAt);
                    if (message.progress != null && Object.hasOwnProperty.call(message, "progress"))
                        $root.kvorum.storage.v1.BackupProgress.encode(message.progress, writer.uint32(/* id 3, wireType 2 =*/26).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a BackupState message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.BackupState
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.BackupState} BackupState
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                BackupState.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.BackupState();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.setting = $root.kvorum.storage.v1.BackupSetting.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 2: {
                                message.setAt = $number(reader.uint64());
                                break;
                            }
                        case 3: {
                                message.progress = $root.kvorum.storage.v1.BackupProgress.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return BackupState;
            })();

            v1.BackupSetting = (function() {

                /**
                 * Properties of a BackupSetting.
                 * @memberof kvorum.storage.v1
                 * @interface IBackupSetting
                 * @property {string|null} [target] BackupSetting target
                 * @property {number|null} [everyMs] BackupSetting everyMs
                 * @property {number|null} [keepMs] BackupSetting keepMs
                 * @property {Array.<string>|null} [recipients] BackupSetting recipients
                 */

                /**
                 * Constructs a new BackupSetting.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a BackupSetting.
                 * @implements IBackupSetting
                 * @constructor
                 * @param {kvorum.storage.v1.IBackupSetting=} [properties] Properties to set
                 */
                function BackupSetting(properties) {
                    this.recipients = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * BackupSetting target.
                 * @member {string} target
                 * @memberof kvorum.storage.v1.BackupSetting
                 * @instance
                 */
                BackupSetting.prototype.target = "";

                /**
                 * BackupSetting everyMs.
                 * @member {number} everyMs
                 * @memberof kvorum.storage.v1.BackupSetting
                 * @instance
                 */
                BackupSetting.prototype.everyMs = 0;

                /**
                 * BackupSetting keepMs.
                 * @member {number} keepMs
                 * @memberof kvorum.storage.v1.BackupSetting
                 * @instance
                 */
                BackupSetting.prototype.keepMs = 0;

                /**
                 * BackupSetting recipients.
                 * @member {Array.<string>} recipients
                 * @memberof kvorum.storage.v1.BackupSetting
                 * @instance
                 */
                BackupSetting.prototype.recipients = $util.emptyArray;

                /**
                 * Encodes the specified BackupSetting message. Does not implicitly {@link kvorum.storage.v1.BackupSetting.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.BackupSetting
                 * @static
                 * @param {kvorum.storage.v1.IBackupSetting} message BackupSetting message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                BackupSetting.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.target != null && Object.hasOwnProperty.call(message, "target"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.target);
                    if (message.everyMs != null && Object.hasOwnProperty.call(message, "everyMs"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.everyMs);
                    if (message.keepMs != null && Object.hasOwnProperty.call(message, "keepMs"))
                        writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.keepMs);
                    if (message.recipients != null && message.recipients.length)
                        for (let i = 0; i < message.recipients.length; ++i)
                            writer.uint32(/* id 4, wireType 2 =*/34).string(message.recipients[i]);
                    return writer;
                };

                /**
                 * Decodes a BackupSetting message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.BackupSetting
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.BackupSetting} BackupSetting
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                BackupSetting.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.BackupSetting();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.target = reader.string();
                                break;
                            }
                        case 2: {
                                message.everyMs = $number(reader.uint64());
                                break;
                            }
                        case 3: {
                                message.keepMs = $number(reader.uint64());
                                break;
                            }
                        case 4: {
                                if (!(message.recipients && message.recipients.length))
                                    message.recipients = [];
                                message.recipients.push(reader.string());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return BackupSetting;
            })();

            v1.BackupProgress = (function() {

                /**
                 * Properties of a BackupProgress.
                 * @memberof kvorum.storage.v1
                 * @interface IBackupProgress
                 * @property {string|null} [clusterId] BackupProgress clusterId
                 * @property {kvorum.storage.v1.IBackupPoint|null} [shipped] BackupProgress shipped
                 * @property {number|null} [segmentStart] BackupProgress segmentStart
                 * @property {kvorum.storage.v1.IBackupPoint|null} [full] BackupProgress full
                 * @property {number|null} [fullTakenAtMs] BackupProgress fullTakenAtMs
                 * @property {Array.<kvorum.storage.v1.IBackupGap>|null} [gaps] BackupProgress gaps
                 * @property {boolean|null} [hasUnstoredGap] BackupProgress hasUnstoredGap
                 * @property {kvorum.storage.v1.IBackupProblem|null} [problem] BackupProgress problem
                 * @property {number|null} [history] BackupProgress history
                 */

                /**
                 * Constructs a new BackupProgress.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a BackupProgress.
                 * @implements IBackupProgress
                 * @constructor
                 * @param {kvorum.storage.v1.IBackupProgress=} [properties] Properties to set
                 */
                function BackupProgress(properties) {
                    this.gaps = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * BackupProgress clusterId.
                 * @member {string} clusterId
                 * @memberof kvorum.storage.v1.BackupProgress
                 * @instance
                 */
                BackupProgress.prototype.clusterId = "";

                /**
                 * BackupProgress shipped.
                 * @member {kvorum.storage.v1.IBackupPoint|null|undefined} shipped
                 * @memberof kvorum.storage.v1.BackupProgress
                 * @instance
                 */
                BackupProgress.prototype.shipped = null;

                /**
                 * BackupProgress segmentStart.
                 * @member {number} segmentStart
                 * @memberof kvorum.storage.v1.BackupProgress
                 * @instance
                 */
                BackupProgress.prototype.segmentStart = 0;

                /**
                 * BackupProgress full.
                 * @member {kvorum.storage.v1.IBackupPoint|null|undefined} full
                 * @memberof kvorum.storage.v1.BackupProgress
                 * @instance
                 */
                BackupProgress.prototype.full = null;

                /**
                 * BackupProgress fullTakenAtMs.
                 * @member {number} fullTakenAtMs
                 * @memberof kvorum.storage.v1.BackupProgress
                 * @instance
                 */
                BackupProgress.prototype.fullTakenAtMs = 0;

                /**
                 * BackupProgress gaps.
                 * @member {Array.<kvorum.storage.v1.IBackupGap>} gaps
                 * @memberof kvorum.storage.v1.BackupProgress
                 * @instance
                 */
                BackupProgress.prototype.gaps = $util.emptyArray;

                /**
                 * BackupProgress hasUnstoredGap.
                 * @member {boolean} hasUnstoredGap
                 * @memberof kvorum.storage.v1.BackupProgress
                 * @instance
                 */
                BackupProgress.prototype.hasUnstoredGap = false;

                /**
                 * BackupProgress problem.
                 * @member {kvorum.storage.v1.IBackupProblem|null|undefined} problem
                 * @memberof kvorum.storage.v1.BackupProgress
                 * @instance
                 */
                BackupProgress.prototype.problem = null;

                /**
                 * BackupProgress history.
                 * @member {number} history
                 * @memberof kvorum.storage.v1.BackupProgress
                 * @instance
                 */
                BackupProgress.prototype.history = 0;

                /**
                 * Encodes the specified BackupProgress message. Does not implicitly {@link kvorum.storage.v1.BackupProgress.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.BackupProgress
                 * @static
                 * @param {kvorum.storage.v1.IBackupProgress} message BackupProgress message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                BackupProgress.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.clusterId != null && Object.hasOwnProperty.call(message, "clusterId"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.clusterId);
                    if (message.shipped != null && Object.hasOwnProperty.call(message, "shipped"))
                        $root.kvorum.storage.v1.BackupPoint.encode(message.shipped, writer.uint32(/* id 2, wireType 2 =*/18).fork(), q + 1).ldelim();
                    if (message.segmentStart != null && Object.hasOwnProperty.call(message, "segmentStart"))
                        writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.segmentStart);
                    if (message.full != null && Object.hasOwnProperty.call(message, "full"))
                        $root.kvorum.storage.v1.BackupPoint.encode(message.full, writer.uint32(/* id 4, wireType 2 =*/34).fork(), q + 1).ldelim();
                    if (message.fullTakenAtMs != null && Object.hasOwnProperty.call(message, "fullTakenAtMs"))
                        writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.fullTakenAtMs);
                    if (message.gaps != null && message.gaps.length)
                        for (let i = 0; i < message.gaps.length; ++i)
                            $root.kvorum.storage.v1.BackupGap.encode(message.gaps[i], writer.uint32(/* id 6, wireType 2 =*/50).fork(), q + 1).ldelim();
                    if (message.hasUnstoredGap != null && Object.hasOwnProperty.call(message, "hasUnstoredGap"))
                        writer.uint32(/* id 7, wireType 0 =*/56).bool(message.hasUnstoredGap);
                    if (message.problem != null && Object.hasOwnProperty.call(message, "problem"))
                        $root.kvorum.storage.v1.BackupProblem.encode(message.problem, writer.uint32(/* id 8, wireType 2 =*/66).fork(), q + 1).ldelim();
                    if (message.history != null && Object.hasOwnProperty.call(message, "history"))
                        writer.uint32(/* id 9, wireType 0 =*/72).uint64(message.history);
                    return writer;
                };

                /**
                 * Decodes a BackupProgress message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.BackupProgress
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.BackupProgress} BackupProgress
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                BackupProgress.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.BackupProgress();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.clusterId = reader.string();
                                break;
                            }
                        case 2: {
                                message.shipped = $root.kvorum.storage.v1.BackupPoint.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 3: {
                                message.segmentStart = $number(reader.uint64());
                                break;
                            }
                        case 4: {
                                message.full = $root.kvorum.storage.v1.BackupPoint.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 5: {
                                message.fullTakenAtMs = $number(reader.uint64());
                                break;
                            }
                        case 6: {
                                if (!(message.gaps && message.gaps.length))
                                    message.gaps = [];
                                message.gaps.push($root.kvorum.storage.v1.BackupGap.decode(reader, reader.uint32(), undefined, long + 1));
                                break;
                            }
                        case 7: {
                                message.hasUnstoredGap = reader.bool();
                                break;
                            }
                        case 8: {
                                message.problem = $root.kvorum.storage.v1.BackupProblem.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 9: {
                                message.history = $number(reader.uint64());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return BackupProgress;
            })();

            v1.BackupPoint = (function() {

                /**
                 * Properties of a BackupPoint.
                 * @memberof kvorum.storage.v1
                 * @interface IBackupPoint
                 * @property {number|null} [index] BackupPoint index
                 * @property {number|null} [timeMs] BackupPoint timeMs
                 */

                /**
                 * Constructs a new BackupPoint.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a BackupPoint.
                 * @implements IBackupPoint
                 * @constructor
                 * @param {kvorum.storage.v1.IBackupPoint=} [properties] Properties to set
                 */
                function BackupPoint(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * BackupPoint index.
                 * @member {number} index
                 * @memberof kvorum.storage.v1.BackupPoint
                 * @instance
                 */
                BackupPoint.prototype.index = 0;

                /**
                 * BackupPoint timeMs.
                 * @member {number} timeMs
                 * @memberof kvorum.storage.v1.BackupPoint
                 * @instance
                 */
                BackupPoint.prototype.timeMs = 0;

                /**
                 * Encodes the specified BackupPoint message. Does not implicitly {@link kvorum.storage.v1.BackupPoint.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.BackupPoint
                 * @static
                 * @param {kvorum.storage.v1.IBackupPoint} message BackupPoint message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                BackupPoint.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.index != null && Object.hasOwnProperty.call(message, "index"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.index);
                    if (message.timeMs != null && Object.hasOwnProperty.call(message, "timeMs"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.timeMs);
                    return writer;
                };

                /**
                 * Decodes a BackupPoint message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.BackupPoint
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.BackupPoint} BackupPoint
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                BackupPoint.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.BackupPoint();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.index = $number(reader.uint64());
                                break;
                            }
                        case 2: {
                                message.timeMs = $number(reader.uint64());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return BackupPoint;
            })();

            v1.BackupGap = (function() {

                /**
                 * Properties of a BackupGap.
                 * @memberof kvorum.storage.v1
                 * @interface IBackupGap
                 * @property {kvorum.storage.v1.IBackupPoint|null} [after] BackupGap after
                 * @property {kvorum.storage.v1.IBackupPoint|null} [until] BackupGap until
                 */

                /**
                 * Constructs a new BackupGap.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a BackupGap.
                 * @implements IBackupGap
                 * @constructor
                 * @param {kvorum.storage.v1.IBackupGap=} [properties] Properties to set
                 */
                function BackupGap(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * BackupGap after.
                 * @member {kvorum.storage.v1.IBackupPoint|null|undefined} after
                 * @memberof kvorum.storage.v1.BackupGap
                 * @instance
                 */
                BackupGap.prototype.after = null;

                /**
                 * BackupGap until.
                 * @member {kvorum.storage.v1.IBackupPoint|null|undefined} until
                 * @memberof kvorum.storage.v1.BackupGap
                 * @instance
                 */
                BackupGap.prototype.until = null;

                /**
                 * Encodes the specified BackupGap message. Does not implicitly {@link kvorum.storage.v1.BackupGap.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.BackupGap
                 * @static
                 * @param {kvorum.storage.v1.IBackupGap} message BackupGap message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                BackupGap.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.after != null && Object.hasOwnProperty.call(message, "after"))
                        $root.kvorum.storage.v1.BackupPoint.encode(message.after, writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    if (message.until != null && Object.hasOwnProperty.call(message, "until"))
                        $root.kvorum.storage.v1.BackupPoint.encode(message.until, writer.uint32(/* id 2, wireType 2 =*/18).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a BackupGap message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.BackupGap
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.BackupGap} BackupGap
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                BackupGap.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.BackupGap();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.after = $root.kvorum.storage.v1.BackupPoint.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 2: {
                                message.until = $root.kvorum.storage.v1.BackupPoint.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return BackupGap;
            })();

            v1.BackupProblem = (function() {

                /**
                 * Properties of a BackupProblem.
                 * @memberof kvorum.storage.v1
                 * @interface IBackupProblem
                 * @property {string|null} [message] BackupProblem message
                 * @property {number|null} [sinceMs] BackupProblem sinceMs
                 */

                /**
                 * Constructs a new BackupProblem.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a BackupProblem.
                 * @implements IBackupProblem
                 * @constructor
                 * @param {kvorum.storage.v1.IBackupProblem=} [properties] Properties to set
                 */
                function BackupProblem(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * BackupProblem message.
                 * @member {string} message
                 * @memberof kvorum.storage.v1.BackupProblem
                 * @instance
                 */
                BackupProblem.prototype.message = "";

                /**
                 * BackupProblem sinceMs.
                 * @member {number} sinceMs
                 * @memberof kvorum.storage.v1.BackupProblem
                 * @instance
                 */
                BackupProblem.prototype.sinceMs = 0;

                /**
                 * Encodes the specified BackupProblem message. Does not implicitly {@link kvorum.storage.v1.BackupProblem.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.BackupProblem
                 * @static
                 * @param {kvorum.storage.v1.IBackupProblem} message BackupProblem message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                BackupProblem.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.message != null && Object.hasOwnProperty.call(message, "message"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.message);
                    if (message.sinceMs != null && Object.hasOwnProperty.call(message, "sinceMs"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.sinceMs);
                    return writer;
                };

                /**
                 * Decodes a BackupProblem message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.BackupProblem
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.BackupProblem} BackupProblem
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                BackupProblem.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.BackupProblem();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.message = reader.string();
                                break;
                            }
                        case 2: {
                                message.sinceMs = $number(reader.uint64());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return BackupProblem;
            })();

            v1.Origin = (function() {

                /**
                 * Properties of an Origin.
                 * @memberof kvorum.storage.v1
                 * @interface IOrigin
                 * @property {Uint8Array|null} [nodeId] Origin nodeId
                 * @property {number|null} [requestId] Origin requestId
                 * @property {number|null} [incarnation] Origin incarnation
                 */

                /**
                 * Constructs a new Origin.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents an Origin.
                 * @implements IOrigin
                 * @constructor
                 * @param {kvorum.storage.v1.IOrigin=} [properties] Properties to set
                 */
                function Origin(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Origin nodeId.
                 * @member {Uint8Array} nodeId
                 * @memberof kvorum.storage.v1.Origin
                 * @instance
                 */
                Origin.prototype.nodeId = $util.newBuffer([]);

                /**
                 * Origin requestId.
                 * @member {number} requestId
                 * @memberof kvorum.storage.v1.Origin
                 * @instance
                 */
                Origin.prototype.requestId = 0;

                /**
                 * Origin incarnation.
                 * @member {number} incarnation
                 * @memberof kvorum.storage.v1.Origin
                 * @instance
                 */
                Origin.prototype.incarnation = 0;

                /**
                 * Encodes the specified Origin message. Does not implicitly {@link kvorum.storage.v1.Origin.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.Origin
                 * @static
                 * @param {kvorum.storage.v1.IOrigin} message Origin message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Origin.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.nodeId != null && Object.hasOwnProperty.call(message, "nodeId"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.nodeId);
                    if (message.requestId != null && Object.hasOwnProperty.call(message, "requestId"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.requestId);
                    if (message.incarnation != null && Object.hasOwnProperty.call(message, "incarnation"))
                        writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.incarnation);
                    return writer;
                };

                /**
                 * Decodes an Origin message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.Origin
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.Origin} Origin
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Origin.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.Origin();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.nodeId = reader.bytes();
                                break;
                            }
                        case 2: {
                                message.requestId = $number(reader.uint64());
                                break;
                            }
                        case 3: {
                                message.incarnation = $number(reader.uint64());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return Origin;
            })();

            v1.Atomic = (function() {

                /**
                 * Properties of an Atomic.
                 * @memberof kvorum.storage.v1
                 * @interface IAtomic
                 * @property {number|null} [database] Atomic database
                 * @property {Array.<kvorum.storage.v1.ICheck>|null} [checks] Atomic checks
                 * @property {Array.<kvorum.storage.v1.IMutation>|null} [mutations] Atomic mutations
                 * @property {kvorum.storage.v1.ISessionRequest|null} [session] Atomic session
                 * @property {Array.<kvorum.storage.v1.IEnqueue>|null} [enqueues] Atomic enqueues
                 * @property {Array.<Uint8Array>|null} [acknowledgements] Atomic acknowledgements
                 */

                /**
                 * Constructs a new Atomic.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents an Atomic.
                 * @implements IAtomic
                 * @constructor
                 * @param {kvorum.storage.v1.IAtomic=} [properties] Properties to set
                 */
                function Atomic(properties) {
                    this.checks = [];
                    this.mutations = [];
                    this.enqueues = [];
                    this.acknowledgements = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Atomic database.
                 * @member {number} database
                 * @memberof kvorum.storage.v1.Atomic
                 * @instance
                 */
                Atomic.prototype.database = 0;

                /**
                 * Atomic checks.
                 * @member {Array.<kvorum.storage.v1.ICheck>} checks
                 * @memberof kvorum.storage.v1.Atomic
                 * @instance
                 */
                Atomic.prototype.checks = $util.emptyArray;

                /**
                 * Atomic mutations.
                 * @member {Array.<kvorum.storage.v1.IMutation>} mutations
                 * @memberof kvorum.storage.v1.Atomic
                 * @instance
                 */
                Atomic.prototype.mutations = $util.emptyArray;

                /**
                 * Atomic session.
                 * @member {kvorum.storage.v1.ISessionRequest|null|undefined} session
                 * @memberof kvorum.storage.v1.Atomic
                 * @instance
                 */
                Atomic.prototype.session = null;

                /**
                 * Atomic enqueues.
                 * @member {Array.<kvorum.storage.v1.IEnqueue>} enqueues
                 * @memberof kvorum.storage.v1.Atomic
                 * @instance
                 */
                Atomic.prototype.enqueues = $util.emptyArray;

                /**
                 * Atomic acknowledgements.
                 * @member {Array.<Uint8Array>} acknowledgements
                 * @memberof kvorum.storage.v1.Atomic
                 * @instance
                 */
                Atomic.prototype.acknowledgements = $util.emptyArray;

                /**
                 * Encodes the specified Atomic message. Does not implicitly {@link kvorum.storage.v1.Atomic.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.Atomic
                 * @static
                 * @param {kvorum.storage.v1.IAtomic} message Atomic message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Atomic.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.database);
                    if (message.checks != null && message.checks.length)
                        for (let i = 0; i < message.checks.length; ++i)
                            $root.kvorum.storage.v1.Check.encode(message.checks[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), q + 1).ldelim();
                    if (message.mutations != null && message.mutations.length)
                        for (let i = 0; i < message.mutations.length; ++i)
                            $root.kvorum.storage.v1.Mutation.encode(message.mutations[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), q + 1).ldelim();
                    if (message.session != null && Object.hasOwnProperty.call(message, "session"))
                        $root.kvorum.storage.v1.SessionRequest.encode(message.session, writer.uint32(/* id 4, wireType 2 =*/34).fork(), q + 1).ldelim();
                    if (message.enqueues != null && message.enqueues.length)
                        for (let i = 0; i < message.enqueues.length; ++i)
                            $root.kvorum.storage.v1.Enqueue.encode(message.enqueues[i], writer.uint32(/* id 30, wireType 2 =*/242).fork(), q + 1).ldelim();
                    if (message.acknowledgements != null && message.acknowledgements.length)
                        for (let i = 0; i < message.acknowledgements.length; ++i)
                            writer.uint32(/* id 60, wireType 2 =*/482).bytes(message.acknowledgements[i]);
                    return writer;
                };

                /**
                 * Decodes an Atomic message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.Atomic
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.Atomic} Atomic
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Atomic.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.Atomic();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.database = reader.uint32();
                                break;
                            }
                        case 2: {
                                if (!(message.checks && message.checks.length))
                                    message.checks = [];
                                message.checks.push($root.kvorum.storage.v1.Check.decode(reader, reader.uint32(), undefined, long + 1));
                                break;
                            }
                        case 3: {
                                if (!(message.mutations && message.mutations.length))
                                    message.mutations = [];
                                message.mutations.push($root.kvorum.storage.v1.Mutation.decode(reader, reader.uint32(), undefined, long + 1));
                                break;
                            }
                        case 4: {
                                message.session = $root.kvorum.storage.v1.SessionRequest.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 30: {
                                if (!(message.enqueues && message.enqueues.length))
                                    message.enqueues = [];
                                message.enqueues.push($root.kvorum.storage.v1.Enqueue.decode(reader, reader.uint32(), undefined, long + 1));
                                break;
                            }
                        case 60: {
                                if (!(message.acknowledgements && message.acknowledgements.length))
                                    message.acknowledgements = [];
                                message.acknowledgements.push(reader.bytes());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return Atomic;
            })();

            v1.SettleMessages = (function() {

                /**
                 * Properties of a SettleMessages.
                 * @memberof kvorum.storage.v1
                 * @interface ISettleMessages
                 * @property {number|null} [database] SettleMessages database
                 * @property {Array.<Uint8Array>|null} [acknowledge] SettleMessages acknowledge
                 * @property {Array.<Uint8Array>|null} [reject] SettleMessages reject
                 */

                /**
                 * Constructs a new SettleMessages.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a SettleMessages.
                 * @implements ISettleMessages
                 * @constructor
                 * @param {kvorum.storage.v1.ISettleMessages=} [properties] Properties to set
                 */
                function SettleMessages(properties) {
                    this.acknowledge = [];
                    this.reject = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * SettleMessages database.
                 * @member {number} database
                 * @memberof kvorum.storage.v1.SettleMessages
                 * @instance
                 */
                SettleMessages.prototype.database = 0;

                /**
                 * SettleMessages acknowledge.
                 * @member {Array.<Uint8Array>} acknowledge
                 * @memberof kvorum.storage.v1.SettleMessages
                 * @instance
                 */
                SettleMessages.prototype.acknowledge = $util.emptyArray;

                /**
                 * SettleMessages reject.
                 * @member {Array.<Uint8Array>} reject
                 * @memberof kvorum.storage.v1.SettleMessages
                 * @instance
                 */
                SettleMessages.prototype.reject = $util.emptyArray;

                /**
                 * Encodes the specified SettleMessages message. Does not implicitly {@link kvorum.storage.v1.SettleMessages.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.SettleMessages
                 * @static
                 * @param {kvorum.storage.v1.ISettleMessages} message SettleMessages message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SettleMessages.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.database);
                    if (message.acknowledge != null && message.acknowledge.length)
                        for (let i = 0; i < message.acknowledge.length; ++i)
                            writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.acknowledge[i]);
                    if (message.reject != null && message.reject.length)
                        for (let i = 0; i < message.reject.length; ++i)
                            writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.reject[i]);
                    return writer;
                };

                /**
                 * Decodes a SettleMessages message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.SettleMessages
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.SettleMessages} SettleMessages
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SettleMessages.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.SettleMessages();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.database = reader.uint32();
                                break;
                            }
                        case 2: {
                                if (!(message.acknowledge && message.acknowledge.length))
                                    message.acknowledge = [];
                                message.acknowledge.push(reader.bytes());
                                break;
                            }
                        case 3: {
                                if (!(message.reject && message.reject.length))
                                    message.reject = [];
                                message.reject.push(reader.bytes());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return SettleMessages;
            })();

            v1.ChangeDeadLetters = (function() {

                /**
                 * Properties of a ChangeDeadLetters.
                 * @memberof kvorum.storage.v1
                 * @interface IChangeDeadLetters
                 * @property {number|null} [database] ChangeDeadLetters database
                 * @property {string|null} [topic] ChangeDeadLetters topic
                 * @property {Array.<number>|null} [numbers] ChangeDeadLetters numbers
                 * @property {boolean|null} [retry] ChangeDeadLetters retry
                 */

                /**
                 * Constructs a new ChangeDeadLetters.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a ChangeDeadLetters.
                 * @implements IChangeDeadLetters
                 * @constructor
                 * @param {kvorum.storage.v1.IChangeDeadLetters=} [properties] Properties to set
                 */
                function ChangeDeadLetters(properties) {
                    this.numbers = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ChangeDeadLetters database.
                 * @member {number} database
                 * @memberof kvorum.storage.v1.ChangeDeadLetters
                 * @instance
                 */
                ChangeDeadLetters.prototype.database = 0;

                /**
                 * ChangeDeadLetters topic.
                 * @member {string} topic
                 * @memberof kvorum.storage.v1.ChangeDeadLetters
                 * @instance
                 */
                ChangeDeadLetters.prototype.topic = "";

                /**
                 * ChangeDeadLetters numbers.
                 * @member {Array.<number>} numbers
                 * @memberof kvorum.storage.v1.ChangeDeadLetters
                 * @instance
                 */
                ChangeDeadLetters.prototype.numbers = $util.emptyArray;

                /**
                 * ChangeDeadLetters retry.
                 * @member {boolean} retry
                 * @memberof kvorum.storage.v1.ChangeDeadLetters
                 * @instance
                 */
                ChangeDeadLetters.prototype.retry = false;

                /**
                 * Encodes the specified ChangeDeadLetters message. Does not implicitly {@link kvorum.storage.v1.ChangeDeadLetters.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.ChangeDeadLetters
                 * @static
                 * @param {kvorum.storage.v1.IChangeDeadLetters} message ChangeDeadLetters message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ChangeDeadLetters.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.database);
                    if (message.topic != null && Object.hasOwnProperty.call(message, "topic"))
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.topic);
                    if (message.numbers != null && message.numbers.length) {
                        writer.uint32(/* id 3, wireType 2 =*/26).fork();
                        for (let i = 0; i < message.numbers.length; ++i)
                            writer.uint64(message.numbers[i]);
                        writer.ldelim();
                    }
                    if (message.retry != null && Object.hasOwnProperty.call(message, "retry"))
                        writer.uint32(/* id 4, wireType 0 =*/32).bool(message.retry);
                    return writer;
                };

                /**
                 * Decodes a ChangeDeadLetters message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.ChangeDeadLetters
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.ChangeDeadLetters} ChangeDeadLetters
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ChangeDeadLetters.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.ChangeDeadLetters();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.database = reader.uint32();
                                break;
                            }
                        case 2: {
                                message.topic = reader.string();
                                break;
                            }
                        case 3: {
                                if (!(message.numbers && message.numbers.length))
                                    message.numbers = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.numbers.push($number(reader.uint64()));
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.numbers.push($number(reader.uint64()));
                                break;
                            }
                        case 4: {
                                message.retry = reader.bool();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return ChangeDeadLetters;
            })();

            v1.RejectMessages = (function() {

                /**
                 * Properties of a RejectMessages.
                 * @memberof kvorum.storage.v1
                 * @interface IRejectMessages
                 * @property {number|null} [term] RejectMessages term
                 * @property {number|null} [database] RejectMessages database
                 * @property {Array.<Uint8Array>|null} [deliveries] RejectMessages deliveries
                 */

                /**
                 * Constructs a new RejectMessages.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a RejectMessages.
                 * @implements IRejectMessages
                 * @constructor
                 * @param {kvorum.storage.v1.IRejectMessages=} [properties] Properties to set
                 */
                function RejectMessages(properties) {
                    this.deliveries = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * RejectMessages term.
                 * @member {number} term
                 * @memberof kvorum.storage.v1.RejectMessages
                 * @instance
                 */
                RejectMessages.prototype.term = 0;

                /**
                 * RejectMessages database.
                 * @member {number} database
                 * @memberof kvorum.storage.v1.RejectMessages
                 * @instance
                 */
                RejectMessages.prototype.database = 0;

                /**
                 * RejectMessages deliveries.
                 * @member {Array.<Uint8Array>} deliveries
                 * @memberof kvorum.storage.v1.RejectMessages
                 * @instance
                 */
                RejectMessages.prototype.deliveries = $util.emptyArray;

                /**
                 * Encodes the specified RejectMessages message. Does not implicitly {@link kvorum.storage.v1.RejectMessages.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.RejectMessages
                 * @static
                 * @param {kvorum.storage.v1.IRejectMessages} message RejectMessages message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                RejectMessages.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.term != null && Object.hasOwnProperty.call(message, "term"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.database);
                    if (message.deliveries != null && message.deliveries.length)
                        for (let i = 0; i < message.deliveries.length; ++i)
                            writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.deliveries[i]);
                    return writer;
                };

                /**
                 * Decodes a RejectMessages message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.RejectMessages
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.RejectMessages} RejectMessages
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                RejectMessages.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.RejectMessages();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.term = $number(reader.uint64());
                                break;
                            }
                        case 2: {
                                message.database = reader.uint32();
                                break;
                            }
                        case 3: {
                                if (!(message.deliveries && message.deliveries.length))
                                    message.deliveries = [];
                                message.deliveries.push(reader.bytes());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return RejectMessages;
            })();

            v1.EndQueueTimers = (function() {

                /**
                 * Properties of an EndQueueTimers.
                 * @memberof kvorum.storage.v1
                 * @interface IEndQueueTimers
                 * @property {number|null} [term] EndQueueTimers term
                 * @property {Array.<Uint8Array>|null} [timers] EndQueueTimers timers
                 */

                /**
                 * Constructs a new EndQueueTimers.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents an EndQueueTimers.
                 * @implements IEndQueueTimers
                 * @constructor
                 * @param {kvorum.storage.v1.IEndQueueTimers=} [properties] Properties to set
                 */
                function EndQueueTimers(properties) {
                    this.timers = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * EndQueueTimers term.
                 * @member {number} term
                 * @memberof kvorum.storage.v1.EndQueueTimers
                 * @instance
                 */
                EndQueueTimers.prototype.term = 0;

                /**
                 * EndQueueTimers timers.
                 * @member {Array.<Uint8Array>} timers
                 * @memberof kvorum.storage.v1.EndQueueTimers
                 * @instance
                 */
                EndQueueTimers.prototype.timers = $util.emptyArray;

                /**
                 * Encodes the specified EndQueueTimers message. Does not implicitly {@link kvorum.storage.v1.EndQueueTimers.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.EndQueueTimers
                 * @static
                 * @param {kvorum.storage.v1.IEndQueueTimers} message EndQueueTimers message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                EndQueueTimers.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.term != null && Object.hasOwnProperty.call(message, "term"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                    if (message.timers != null && message.timers.length)
                        for (let i = 0; i < message.timers.length; ++i)
                            writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.timers[i]);
                    return writer;
                };

                /**
                 * Decodes an EndQueueTimers message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.EndQueueTimers
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.EndQueueTimers} EndQueueTimers
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                EndQueueTimers.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.EndQueueTimers();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.term = $number(reader.uint64());
                                break;
                            }
                        case 2: {
                                if (!(message.timers && message.timers.length))
                                    message.timers = [];
                                message.timers.push(reader.bytes());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return EndQueueTimers;
            })();

            v1.Enqueue = (function() {

                /**
                 * Properties of an Enqueue.
                 * @memberof kvorum.storage.v1
                 * @interface IEnqueue
                 * @property {Uint8Array|null} [payload] Enqueue payload
                 * @property {number|null} [deadlineMs] Enqueue deadlineMs
                 * @property {Array.<Uint8Array>|null} [keysIfUndelivered] Enqueue keysIfUndelivered
                 * @property {Array.<number>|null} [backoffMs] Enqueue backoffMs
                 * @property {number|null} [delayMs] Enqueue delayMs
                 * @property {string|null} [topic] Enqueue topic
                 * @property {Uint8Array|null} [deduplicationKey] Enqueue deduplicationKey
                 * @property {number|null} [deduplicationMs] Enqueue deduplicationMs
                 */

                /**
                 * Constructs a new Enqueue.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents an Enqueue.
                 * @implements IEnqueue
                 * @constructor
                 * @param {kvorum.storage.v1.IEnqueue=} [properties] Properties to set
                 */
                function Enqueue(properties) {
                    this.keysIfUndelivered = [];
                    this.backoffMs = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Enqueue payload.
                 * @member {Uint8Array} payload
                 * @memberof kvorum.storage.v1.Enqueue
                 * @instance
                 */
                Enqueue.prototype.payload = $util.newBuffer([]);

                /**
                 * Enqueue deadlineMs.
                 * @member {number} deadlineMs
                 * @memberof kvorum.storage.v1.Enqueue
                 * @instance
                 */
                Enqueue.prototype.deadlineMs = 0;

                /**
                 * Enqueue keysIfUndelivered.
                 * @member {Array.<Uint8Array>} keysIfUndelivered
                 * @memberof kvorum.storage.v1.Enqueue
                 * @instance
                 */
                Enqueue.prototype.keysIfUndelivered = $util.emptyArray;

                /**
                 * Enqueue backoffMs.
                 * @member {Array.<number>} backoffMs
                 * @memberof kvorum.storage.v1.Enqueue
                 * @instance
                 */
                Enqueue.prototype.backoffMs = $util.emptyArray;

                /**
                 * Enqueue delayMs.
                 * @member {number} delayMs
                 * @memberof kvorum.storage.v1.Enqueue
                 * @instance
                 */
                Enqueue.prototype.delayMs = 0;

                /**
                 * Enqueue topic.
                 * @member {string} topic
                 * @memberof kvorum.storage.v1.Enqueue
                 * @instance
                 */
                Enqueue.prototype.topic = "";

                /**
                 * Enqueue deduplicationKey.
                 * @member {Uint8Array} deduplicationKey
                 * @memberof kvorum.storage.v1.Enqueue
                 * @instance
                 */
                Enqueue.prototype.deduplicationKey = $util.newBuffer([]);

                /**
                 * Enqueue deduplicationMs.
                 * @member {number} deduplicationMs
                 * @memberof kvorum.storage.v1.Enqueue
                 * @instance
                 */
                Enqueue.prototype.deduplicationMs = 0;

                /**
                 * Encodes the specified Enqueue message. Does not implicitly {@link kvorum.storage.v1.Enqueue.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.Enqueue
                 * @static
                 * @param {kvorum.storage.v1.IEnqueue} message Enqueue message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Enqueue.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.payload != null && Object.hasOwnProperty.call(message, "payload"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.payload);
                    if (message.deadlineMs != null && Object.hasOwnProperty.call(message, "deadlineMs"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.deadlineMs);
                    if (message.keysIfUndelivered != null && message.keysIfUndelivered.length)
                        for (let i = 0; i < message.keysIfUndelivered.length; ++i)
                            writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.keysIfUndelivered[i]);
                    if (message.backoffMs != null && message.backoffMs.length) {
                        writer.uint32(/* id 4, wireType 2 =*/34).fork();
                        for (let i = 0; i < message.backoffMs.length; ++i)
                            writer.uint32(message.backoffMs[i]);
                        writer.ldelim();
                    }
                    if (message.delayMs != null && Object.hasOwnProperty.call(message, "delayMs"))
                        writer.uint32(/* id 60, wireType 0 =*/480).uint64(message.delayMs);
                    if (message.topic != null && Object.hasOwnProperty.call(message, "topic"))
                        writer.uint32(/* id 61, wireType 2 =*/490).string(message.topic);
                    if (message.deduplicationKey != null && Object.hasOwnProperty.call(message, "deduplicationKey"))
                        writer.uint32(/* id 62, wireType 2 =*/498).bytes(message.deduplicationKey);
                    if (message.deduplicationMs != null && Object.hasOwnProperty.call(message, "deduplicationMs"))
                        writer.uint32(/* id 63, wireType 0 =*/504).uint64(message.deduplicationMs);
                    return writer;
                };

                /**
                 * Decodes an Enqueue message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.Enqueue
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.Enqueue} Enqueue
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Enqueue.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.Enqueue();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.payload = reader.bytes();
                                break;
                            }
                        case 2: {
                                message.deadlineMs = $number(reader.uint64());
                                break;
                            }
                        case 3: {
                                if (!(message.keysIfUndelivered && message.keysIfUndelivered.length))
                                    message.keysIfUndelivered = [];
                                message.keysIfUndelivered.push(reader.bytes());
                                break;
                            }
                        case 4: {
                                if (!(message.backoffMs && message.backoffMs.length))
                                    message.backoffMs = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.backoffMs.push(reader.uint32());
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.backoffMs.push(reader.uint32());
                                break;
                            }
                        case 60: {
                                message.delayMs = $number(reader.uint64());
                                break;
                            }
                        case 61: {
                                message.topic = reader.string();
                                break;
                            }
                        case 62: {
                                message.deduplicationKey = reader.bytes();
                                break;
                            }
                        case 63: {
                                message.deduplicationMs = $number(reader.uint64());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return Enqueue;
            })();

            v1.SessionRequest = (function() {

                /**
                 * Properties of a SessionRequest.
                 * @memberof kvorum.storage.v1
                 * @interface ISessionRequest
                 * @property {number|null} [id] SessionRequest id
                 * @property {number|null} [seq] SessionRequest seq
                 * @property {number|null} [ackedUpTo] SessionRequest ackedUpTo
                 */

                /**
                 * Constructs a new SessionRequest.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a SessionRequest.
                 * @implements ISessionRequest
                 * @constructor
                 * @param {kvorum.storage.v1.ISessionRequest=} [properties] Properties to set
                 */
                function SessionRequest(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * SessionRequest id.
                 * @member {number} id
                 * @memberof kvorum.storage.v1.SessionRequest
                 * @instance
                 */
                SessionRequest.prototype.id = 0;

                /**
                 * SessionRequest seq.
                 * @member {number} seq
                 * @memberof kvorum.storage.v1.SessionRequest
                 * @instance
                 */
                SessionRequest.prototype.seq = 0;

                /**
                 * SessionRequest ackedUpTo.
                 * @member {number} ackedUpTo
                 * @memberof kvorum.storage.v1.SessionRequest
                 * @instance
                 */
                SessionRequest.prototype.ackedUpTo = 0;

                /**
                 * Encodes the specified SessionRequest message. Does not implicitly {@link kvorum.storage.v1.SessionRequest.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.SessionRequest
                 * @static
                 * @param {kvorum.storage.v1.ISessionRequest} message SessionRequest message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SessionRequest.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.id != null && Object.hasOwnProperty.call(message, "id"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.id);
                    if (message.seq != null && Object.hasOwnProperty.call(message, "seq"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.seq);
                    if (message.ackedUpTo != null && Object.hasOwnProperty.call(message, "ackedUpTo"))
                        writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.ackedUpTo);
                    return writer;
                };

                /**
                 * Decodes a SessionRequest message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.SessionRequest
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.SessionRequest} SessionRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SessionRequest.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.SessionRequest();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.id = $number(reader.uint64());
                                break;
                            }
                        case 2: {
                                message.seq = $number(reader.uint64());
                                break;
                            }
                        case 3: {
                                message.ackedUpTo = $number(reader.uint64());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return SessionRequest;
            })();

            v1.Check = (function() {

                /**
                 * Properties of a Check.
                 * @memberof kvorum.storage.v1
                 * @interface ICheck
                 * @property {Uint8Array|null} [key] Check key
                 * @property {Uint8Array|null} [versionstamp] Check versionstamp
                 */

                /**
                 * Constructs a new Check.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a Check.
                 * @implements ICheck
                 * @constructor
                 * @param {kvorum.storage.v1.ICheck=} [properties] Properties to set
                 */
                function Check(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Check key.
                 * @member {Uint8Array} key
                 * @memberof kvorum.storage.v1.Check
                 * @instance
                 */
                Check.prototype.key = $util.newBuffer([]);

                /**
                 * Check versionstamp.
                 * @member {Uint8Array} versionstamp
                 * @memberof kvorum.storage.v1.Check
                 * @instance
                 */
                Check.prototype.versionstamp = $util.newBuffer([]);

                /**
                 * Encodes the specified Check message. Does not implicitly {@link kvorum.storage.v1.Check.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.Check
                 * @static
                 * @param {kvorum.storage.v1.ICheck} message Check message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Check.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.key != null && Object.hasOwnProperty.call(message, "key"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.key);
                    if (message.versionstamp != null && Object.hasOwnProperty.call(message, "versionstamp"))
                        writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.versionstamp);
                    return writer;
                };

                /**
                 * Decodes a Check message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.Check
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.Check} Check
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Check.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.Check();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.key = reader.bytes();
                                break;
                            }
                        case 2: {
                                message.versionstamp = reader.bytes();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return Check;
            })();

            /**
             * MutationKind enum.
             * @name kvorum.storage.v1.MutationKind
             * @enum {number}
             * @property {number} MUTATION_KIND_UNSPECIFIED=0 MUTATION_KIND_UNSPECIFIED value
             * @property {number} MUTATION_KIND_SET=1 MUTATION_KIND_SET value
             * @property {number} MUTATION_KIND_DELETE=2 MUTATION_KIND_DELETE value
             * @property {number} MUTATION_KIND_SUM=3 MUTATION_KIND_SUM value
             * @property {number} MUTATION_KIND_MAX=4 MUTATION_KIND_MAX value
             * @property {number} MUTATION_KIND_MIN=5 MUTATION_KIND_MIN value
             * @property {number} MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY=9 MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY value
             * @property {number} MUTATION_KIND_SET_EXPIRING=20 MUTATION_KIND_SET_EXPIRING value
             * @property {number} MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY_EXPIRING=21 MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY_EXPIRING value
             * @property {number} MUTATION_KIND_DELETE_RANGE=100 MUTATION_KIND_DELETE_RANGE value
             * @property {number} MUTATION_KIND_SET_EXPIRY=101 MUTATION_KIND_SET_EXPIRY value
             * @property {number} MUTATION_KIND_CLEAR_EXPIRY=102 MUTATION_KIND_CLEAR_EXPIRY value
             * @property {number} MUTATION_KIND_SET_BLOB=103 MUTATION_KIND_SET_BLOB value
             * @property {number} MUTATION_KIND_SET_BLOB_EXPIRING=104 MUTATION_KIND_SET_BLOB_EXPIRING value
             */
            v1.MutationKind = (function() {
                const valuesById = {}, values = Object.create(valuesById);
                values[valuesById[0] = "MUTATION_KIND_UNSPECIFIED"] = 0;
                values[valuesById[1] = "MUTATION_KIND_SET"] = 1;
                values[valuesById[2] = "MUTATION_KIND_DELETE"] = 2;
                values[valuesById[3] = "MUTATION_KIND_SUM"] = 3;
                values[valuesById[4] = "MUTATION_KIND_MAX"] = 4;
                values[valuesById[5] = "MUTATION_KIND_MIN"] = 5;
                values[valuesById[9] = "MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY"] = 9;
                values[valuesById[20] = "MUTATION_KIND_SET_EXPIRING"] = 20;
                values[valuesById[21] = "MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY_EXPIRING"] = 21;
                values[valuesById[100] = "MUTATION_KIND_DELETE_RANGE"] = 100;
                values[valuesById[101] = "MUTATION_KIND_SET_EXPIRY"] = 101;
                values[valuesById[102] = "MUTATION_KIND_CLEAR_EXPIRY"] = 102;
                values[valuesById[103] = "MUTATION_KIND_SET_BLOB"] = 103;
                values[valuesById[104] = "MUTATION_KIND_SET_BLOB_EXPIRING"] = 104;
                return values;
            })();

            v1.Mutation = (function() {

                /**
                 * Properties of a Mutation.
                 * @memberof kvorum.storage.v1
                 * @interface IMutation
                 * @property {Uint8Array|null} [key] Mutation key
                 * @property {kvorum.storage.v1.MutationKind|null} [kind] Mutation kind
                 * @property {Uint8Array|null} [value] Mutation value
                 * @property {number|null} [encoding] Mutation encoding
                 * @property {Uint8Array|null} [sumMin] Mutation sumMin
                 * @property {Uint8Array|null} [sumMax] Mutation sumMax
                 * @property {boolean|null} [sumClamp] Mutation sumClamp
                 * @property {number|null} [expireAtMs] Mutation expireAtMs
                 * @property {number|null} [expireInMs] Mutation expireInMs
                 * @property {Uint8Array|null} [end] Mutation end
                 * @property {number|null} [blob] Mutation blob
                 * @property {number|null} [blobBytes] Mutation blobBytes
                 */

                /**
                 * Constructs a new Mutation.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a Mutation.
                 * @implements IMutation
                 * @constructor
                 * @param {kvorum.storage.v1.IMutation=} [properties] Properties to set
                 */
                function Mutation(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Mutation key.
                 * @member {Uint8Array} key
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.key = $util.newBuffer([]);

                /**
                 * Mutation kind.
                 * @member {kvorum.storage.v1.MutationKind} kind
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.kind = 0;

                /**
                 * Mutation value.
                 * @member {Uint8Array} value
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.value = $util.newBuffer([]);

                /**
                 * Mutation encoding.
                 * @member {number} encoding
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.encoding = 0;

                /**
                 * Mutation sumMin.
                 * @member {Uint8Array} sumMin
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.sumMin = $util.newBuffer([]);

                /**
                 * Mutation sumMax.
                 * @member {Uint8Array} sumMax
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.sumMax = $util.newBuffer([]);

                /**
                 * Mutation sumClamp.
                 * @member {boolean} sumClamp
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.sumClamp = false;

                /**
                 * Mutation expireAtMs.
                 * @member {number} expireAtMs
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.expireAtMs = 0;

                /**
                 * Mutation expireInMs.
                 * @member {number} expireInMs
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.expireInMs = 0;

                /**
                 * Mutation end.
                 * @member {Uint8Array} end
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.end = $util.newBuffer([]);

                /**
                 * Mutation blob.
                 * @member {number} blob
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.blob = 0;

                /**
                 * Mutation blobBytes.
                 * @member {number} blobBytes
                 * @memberof kvorum.storage.v1.Mutation
                 * @instance
                 */
                Mutation.prototype.blobBytes = 0;

                /**
                 * Encodes the specified Mutation message. Does not implicitly {@link kvorum.storage.v1.Mutation.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.Mutation
                 * @static
                 * @param {kvorum.storage.v1.IMutation} message Mutation message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Mutation.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.key != null && Object.hasOwnProperty.call(message, "key"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.key);
                    if (message.kind != null && Object.hasOwnProperty.call(message, "kind"))
                        writer.uint32(/* id 2, wireType 0 =*/16).int32(message.kind);
                    if (message.value != null && Object.hasOwnProperty.call(message, "value"))
                        writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.value);
                    if (message.encoding != null && Object.hasOwnProperty.call(message, "encoding"))
                        writer.uint32(/* id 4, wireType 0 =*/32).uint32(message.encoding);
                    if (message.sumMin != null && Object.hasOwnProperty.call(message, "sumMin"))
                        writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.sumMin);
                    if (message.sumMax != null && Object.hasOwnProperty.call(message, "sumMax"))
                        writer.uint32(/* id 6, wireType 2 =*/50).bytes(message.sumMax);
                    if (message.sumClamp != null && Object.hasOwnProperty.call(message, "sumClamp"))
                        writer.uint32(/* id 7, wireType 0 =*/56).bool(message.sumClamp);
                    if (message.expireAtMs != null && Object.hasOwnProperty.call(message, "expireAtMs"))
                        writer.uint32(/* id 20, wireType 0 =*/160).uint64(message.expireAtMs);
                    if (message.expireInMs != null && Object.hasOwnProperty.call(message, "expireInMs"))
                        writer.uint32(/* id 21, wireType 0 =*/168).uint64(message.expireInMs);
                    if (message.end != null && Object.hasOwnProperty.call(message, "end"))
                        writer.uint32(/* id 100, wireType 2 =*/802).bytes(message.end);
                    if (message.blob != null && Object.hasOwnProperty.call(message, "blob"))
                        writer.uint32(/* id 101, wireType 0 =*/808).uint64(message.blob);
                    if (message.blobBytes != null && Object.hasOwnProperty.call(message, "blobBytes"))
                        writer.uint32(/* id 102, wireType 0 =*/816).uint64(message.blobBytes);
                    return writer;
                };

                /**
                 * Decodes a Mutation message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.Mutation
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.Mutation} Mutation
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Mutation.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.Mutation();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.key = reader.bytes();
                                break;
                            }
                        case 2: {
                                message.kind = reader.int32();
                                break;
                            }
                        case 3: {
                                message.value = reader.bytes();
                                break;
                            }
                        case 4: {
                                message.encoding = reader.uint32();
                                break;
                            }
                        case 5: {
                                message.sumMin = reader.bytes();
                                break;
                            }
                        case 6: {
                                message.sumMax = reader.bytes();
                                break;
                            }
                        case 7: {
                                message.sumClamp = reader.bool();
                                break;
                            }
                        case 20: {
                                message.expireAtMs = $number(reader.uint64());
                                break;
                            }
                        case 21: {
                                message.expireInMs = $number(reader.uint64());
                                break;
                            }
                        case 100: {
                                message.end = reader.bytes();
                                break;
                            }
                        case 101: {
                                message.blob = $number(reader.uint64());
                                break;
                            }
                        case 102: {
                                message.blobBytes = $number(reader.uint64());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return Mutation;
            })();

            v1.Result = (function() {

                /**
                 * Properties of a Result.
                 * @memberof kvorum.storage.v1
                 * @interface IResult
                 * @property {kvorum.storage.v1.ICommitted|null} [committed] Result committed
                 * @property {kvorum.storage.v1.IConflict|null} [conflict] Result conflict
                 * @property {kvorum.storage.v1.IRejected|null} [rejected] Result rejected
                 * @property {kvorum.storage.v1.ISessionOpened|null} [sessionOpened] Result sessionOpened
                 * @property {kvorum.storage.v1.ISessionClosed|null} [sessionClosed] Result sessionClosed
                 * @property {kvorum.storage.v1.ISessionRefused|null} [sessionRefused] Result sessionRefused
                 * @property {kvorum.storage.v1.ISessionsSwept|null} [sessionsSwept] Result sessionsSwept
                 * @property {kvorum.storage.v1.IEntriesExpired|null} [entriesExpired] Result entriesExpired
                 * @property {kvorum.storage.v1.ICatalogResult|null} [catalog] Result catalog
                 * @property {kvorum.storage.v1.IMessagesSettled|null} [messagesSettled] Result messagesSettled
                 * @property {kvorum.storage.v1.IDeadLettersChanged|null} [deadLettersChanged] Result deadLettersChanged
                 * @property {kvorum.storage.v1.IQueueTimersEnded|null} [queueTimersEnded] Result queueTimersEnded
                 * @property {kvorum.storage.v1.IBlobResult|null} [blob] Result blob
                 * @property {kvorum.storage.v1.IBackupSet|null} [backupSet] Result backupSet
                 */

                /**
                 * Constructs a new Result.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a Result.
                 * @implements IResult
                 * @constructor
                 * @param {kvorum.storage.v1.IResult=} [properties] Properties to set
                 */
                function Result(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Result committed.
                 * @member {kvorum.storage.v1.ICommitted|null|undefined} committed
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.committed = null;

                /**
                 * Result conflict.
                 * @member {kvorum.storage.v1.IConflict|null|undefined} conflict
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.conflict = null;

                /**
                 * Result rejected.
                 * @member {kvorum.storage.v1.IRejected|null|undefined} rejected
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.rejected = null;

                /**
                 * Result sessionOpened.
                 * @member {kvorum.storage.v1.ISessionOpened|null|undefined} sessionOpened
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.sessionOpened = null;

                /**
                 * Result sessionClosed.
                 * @member {kvorum.storage.v1.ISessionClosed|null|undefined} sessionClosed
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.sessionClosed = null;

                /**
                 * Result sessionRefused.
                 * @member {kvorum.storage.v1.ISessionRefused|null|undefined} sessionRefused
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.sessionRefused = null;

                /**
                 * Result sessionsSwept.
                 * @member {kvorum.storage.v1.ISessionsSwept|null|undefined} sessionsSwept
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.sessionsSwept = null;

                /**
                 * Result entriesExpired.
                 * @member {kvorum.storage.v1.IEntriesExpired|null|undefined} entriesExpired
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.entriesExpired = null;

                /**
                 * Result catalog.
                 * @member {kvorum.storage.v1.ICatalogResult|null|undefined} catalog
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.catalog = null;

                /**
                 * Result messagesSettled.
                 * @member {kvorum.storage.v1.IMessagesSettled|null|undefined} messagesSettled
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.messagesSettled = null;

                /**
                 * Result deadLettersChanged.
                 * @member {kvorum.storage.v1.IDeadLettersChanged|null|undefined} deadLettersChanged
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.deadLettersChanged = null;

                /**
                 * Result queueTimersEnded.
                 * @member {kvorum.storage.v1.IQueueTimersEnded|null|undefined} queueTimersEnded
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.queueTimersEnded = null;

                /**
                 * Result blob.
                 * @member {kvorum.storage.v1.IBlobResult|null|undefined} blob
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.blob = null;

                /**
                 * Result backupSet.
                 * @member {kvorum.storage.v1.IBackupSet|null|undefined} backupSet
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Result.prototype.backupSet = null;

                // OneOf field names bound to virtual getters and setters
                let $oneOfFields;

                /**
                 * Result kind.
                 * @member {"committed"|"conflict"|"rejected"|"sessionOpened"|"sessionClosed"|"sessionRefused"|"sessionsSwept"|"entriesExpired"|"catalog"|"messagesSettled"|"deadLettersChanged"|"queueTimersEnded"|"blob"|"backupSet"|undefined} kind
                 * @memberof kvorum.storage.v1.Result
                 * @instance
                 */
                Object.defineProperty(Result.prototype, "kind", {
                    get: $util.oneOfGetter($oneOfFields = ["committed", "conflict", "rejected", "sessionOpened", "sessionClosed", "sessionRefused", "sessionsSwept", "entriesExpired", "catalog", "messagesSettled", "deadLettersChanged", "queueTimersEnded", "blob", "backupSet"]),
                    set: $util.oneOfSetter($oneOfFields)
                });

                /**
                 * Encodes the specified Result message. Does not implicitly {@link kvorum.storage.v1.Result.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.Result
                 * @static
                 * @param {kvorum.storage.v1.IResult} message Result message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Result.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.committed != null && Object.hasOwnProperty.call(message, "committed"))
                        $root.kvorum.storage.v1.Committed.encode(message.committed, writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    if (message.conflict != null && Object.hasOwnProperty.call(message, "conflict"))
                        $root.kvorum.storage.v1.Conflict.encode(message.conflict, writer.uint32(/* id 2, wireType 2 =*/18).fork(), q + 1).ldelim();
                    if (message.rejected != null && Object.hasOwnProperty.call(message, "rejected"))
                        $root.kvorum.storage.v1.Rejected.encode(message.rejected, writer.uint32(/* id 3, wireType 2 =*/26).fork(), q + 1).ldelim();
                    if (message.sessionOpened != null && Object.hasOwnProperty.call(message, "sessionOpened"))
                        $root.kvorum.storage.v1.SessionOpened.encode(message.sessionOpened, writer.uint32(/* id 4, wireType 2 =*/34).fork(), q + 1).ldelim();
                    if (message.sessionClosed != null && Object.hasOwnProperty.call(message, "sessionClosed"))
                        $root.kvorum.storage.v1.SessionClosed.encode(message.sessionClosed, writer.uint32(/* id 5, wireType 2 =*/42).fork(), q + 1).ldelim();
                    if (message.sessionRefused != null && Object.hasOwnProperty.call(message, "sessionRefused"))
                        $root.kvorum.storage.v1.SessionRefused.encode(message.sessionRefused, writer.uint32(/* id 6, wireType 2 =*/50).fork(), q + 1).ldelim();
                    if (message.sessionsSwept != null && Object.hasOwnProperty.call(message, "sessionsSwept"))
                        $root.kvorum.storage.v1.SessionsSwept.encode(message.sessionsSwept, writer.uint32(/* id 7, wireType 2 =*/58).fork(), q + 1).ldelim();
                    if (message.entriesExpired != null && Object.hasOwnProperty.call(message, "entriesExpired"))
                        $root.kvorum.storage.v1.EntriesExpired.encode(message.entriesExpired, writer.uint32(/* id 20, wireType 2 =*/162).fork(), q + 1).ldelim();
                    if (message.catalog != null && Object.hasOwnProperty.call(message, "catalog"))
                        $root.kvorum.storage.v1.CatalogResult.encode(message.catalog, writer.uint32(/* id 40, wireType 2 =*/322).fork(), q + 1).ldelim();
                    if (message.messagesSettled != null && Object.hasOwnProperty.call(message, "messagesSettled"))
                        $root.kvorum.storage.v1.MessagesSettled.encode(message.messagesSettled, writer.uint32(/* id 60, wireType 2 =*/482).fork(), q + 1).ldelim();
                    if (message.deadLettersChanged != null && Object.hasOwnProperty.call(message, "deadLettersChanged"))
                        $root.kvorum.storage.v1.DeadLettersChanged.encode(message.deadLettersChanged, writer.uint32(/* id 61, wireType 2 =*/490).fork(), q + 1).ldelim();
                    if (message.queueTimersEnded != null && Object.hasOwnProperty.call(message, "queueTimersEnded"))
                        $root.kvorum.storage.v1.QueueTimersEnded.encode(message.queueTimersEnded, writer.uint32(/* id 62, wireType 2 =*/498).fork(), q + 1).ldelim();
                    if (message.blob != null && Object.hasOwnProperty.call(message, "blob"))
                        $root.kvorum.storage.v1.BlobResult.encode(message.blob, writer.uint32(/* id 100, wireType 2 =*/802).fork(), q + 1).ldelim();
                    if (message.backupSet != null && Object.hasOwnProperty.call(message, "backupSet"))
                        $root.kvorum.storage.v1.BackupSet.encode(message.backupSet, writer.uint32(/* id 120, wireType 2 =*/962).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a Result message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.Result
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.Result} Result
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Result.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.Result();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.committed = $root.kvorum.storage.v1.Committed.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 2: {
                                message.conflict = $root.kvorum.storage.v1.Conflict.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 3: {
                                message.rejected = $root.kvorum.storage.v1.Rejected.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 4: {
                                message.sessionOpened = $root.kvorum.storage.v1.SessionOpened.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 5: {
                                message.sessionClosed = $root.kvorum.storage.v1.SessionClosed.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 6: {
                                message.sessionRefused = $root.kvorum.storage.v1.SessionRefused.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 7: {
                                message.sessionsSwept = $root.kvorum.storage.v1.SessionsSwept.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 20: {
                                message.entriesExpired = $root.kvorum.storage.v1.EntriesExpired.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 40: {
                                message.catalog = $root.kvorum.storage.v1.CatalogResult.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 60: {
                                message.messagesSettled = $root.kvorum.storage.v1.MessagesSettled.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 61: {
                                message.deadLettersChanged = $root.kvorum.storage.v1.DeadLettersChanged.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 62: {
                                message.queueTimersEnded = $root.kvorum.storage.v1.QueueTimersEnded.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 100: {
                                message.blob = $root.kvorum.storage.v1.BlobResult.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 120: {
                                message.backupSet = $root.kvorum.storage.v1.BackupSet.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return Result;
            })();

            v1.MessagesSettled = (function() {

                /**
                 * Properties of a MessagesSettled.
                 * @memberof kvorum.storage.v1
                 * @interface IMessagesSettled
                 * @property {Array.<number>|null} [failedAcknowledge] MessagesSettled failedAcknowledge
                 * @property {Array.<number>|null} [failedReject] MessagesSettled failedReject
                 */

                /**
                 * Constructs a new MessagesSettled.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a MessagesSettled.
                 * @implements IMessagesSettled
                 * @constructor
                 * @param {kvorum.storage.v1.IMessagesSettled=} [properties] Properties to set
                 */
                function MessagesSettled(properties) {
                    this.failedAcknowledge = [];
                    this.failedReject = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * MessagesSettled failedAcknowledge.
                 * @member {Array.<number>} failedAcknowledge
                 * @memberof kvorum.storage.v1.MessagesSettled
                 * @instance
                 */
                MessagesSettled.prototype.failedAcknowledge = $util.emptyArray;

                /**
                 * MessagesSettled failedReject.
                 * @member {Array.<number>} failedReject
                 * @memberof kvorum.storage.v1.MessagesSettled
                 * @instance
                 */
                MessagesSettled.prototype.failedReject = $util.emptyArray;

                /**
                 * Encodes the specified MessagesSettled message. Does not implicitly {@link kvorum.storage.v1.MessagesSettled.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.MessagesSettled
                 * @static
                 * @param {kvorum.storage.v1.IMessagesSettled} message MessagesSettled message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                MessagesSettled.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.failedAcknowledge != null && message.failedAcknowledge.length) {
                        writer.uint32(/* id 1, wireType 2 =*/10).fork();
                        for (let i = 0; i < message.failedAcknowledge.length; ++i)
                            writer.uint32(message.failedAcknowledge[i]);
                        writer.ldelim();
                    }
                    if (message.failedReject != null && message.failedReject.length) {
                        writer.uint32(/* id 2, wireType 2 =*/18).fork();
                        for (let i = 0; i < message.failedReject.length; ++i)
                            writer.uint32(message.failedReject[i]);
                        writer.ldelim();
                    }
                    return writer;
                };

                /**
                 * Decodes a MessagesSettled message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.MessagesSettled
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.MessagesSettled} MessagesSettled
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                MessagesSettled.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.MessagesSettled();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.failedAcknowledge && message.failedAcknowledge.length))
                                    message.failedAcknowledge = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.failedAcknowledge.push(reader.uint32());
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.failedAcknowledge.push(reader.uint32());
                                break;
                            }
                        case 2: {
                                if (!(message.failedReject && message.failedReject.length))
                                    message.failedReject = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.failedReject.push(reader.uint32());
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.failedReject.push(reader.uint32());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return MessagesSettled;
            })();

            v1.DeadLettersChanged = (function() {

                /**
                 * Properties of a DeadLettersChanged.
                 * @memberof kvorum.storage.v1
                 * @interface IDeadLettersChanged
                 * @property {number|null} [count] DeadLettersChanged count
                 */

                /**
                 * Constructs a new DeadLettersChanged.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a DeadLettersChanged.
                 * @implements IDeadLettersChanged
                 * @constructor
                 * @param {kvorum.storage.v1.IDeadLettersChanged=} [properties] Properties to set
                 */
                function DeadLettersChanged(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * DeadLettersChanged count.
                 * @member {number} count
                 * @memberof kvorum.storage.v1.DeadLettersChanged
                 * @instance
                 */
                DeadLettersChanged.prototype.count = 0;

                /**
                 * Encodes the specified DeadLettersChanged message. Does not implicitly {@link kvorum.storage.v1.DeadLettersChanged.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.DeadLettersChanged
                 * @static
                 * @param {kvorum.storage.v1.IDeadLettersChanged} message DeadLettersChanged message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                DeadLettersChanged.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.count != null && Object.hasOwnProperty.call(message, "count"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.count);
                    return writer;
                };

                /**
                 * Decodes a DeadLettersChanged message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.DeadLettersChanged
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.DeadLettersChanged} DeadLettersChanged
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                DeadLettersChanged.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.DeadLettersChanged();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.count = reader.uint32();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return DeadLettersChanged;
            })();

            v1.QueueTimersEnded = (function() {

                /**
                 * Properties of a QueueTimersEnded.
                 * @memberof kvorum.storage.v1
                 * @interface IQueueTimersEnded
                 * @property {number|null} [count] QueueTimersEnded count
                 */

                /**
                 * Constructs a new QueueTimersEnded.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a QueueTimersEnded.
                 * @implements IQueueTimersEnded
                 * @constructor
                 * @param {kvorum.storage.v1.IQueueTimersEnded=} [properties] Properties to set
                 */
                function QueueTimersEnded(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * QueueTimersEnded count.
                 * @member {number} count
                 * @memberof kvorum.storage.v1.QueueTimersEnded
                 * @instance
                 */
                QueueTimersEnded.prototype.count = 0;

                /**
                 * Encodes the specified QueueTimersEnded message. Does not implicitly {@link kvorum.storage.v1.QueueTimersEnded.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.QueueTimersEnded
                 * @static
                 * @param {kvorum.storage.v1.IQueueTimersEnded} message QueueTimersEnded message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                QueueTimersEnded.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.count != null && Object.hasOwnProperty.call(message, "count"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.count);
                    return writer;
                };

                /**
                 * Decodes a QueueTimersEnded message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.QueueTimersEnded
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.QueueTimersEnded} QueueTimersEnded
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                QueueTimersEnded.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.QueueTimersEnded();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.count = reader.uint32();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return QueueTimersEnded;
            })();

            v1.SessionOpened = (function() {

                /**
                 * Properties of a SessionOpened.
                 * @memberof kvorum.storage.v1
                 * @interface ISessionOpened
                 * @property {number|null} [session] SessionOpened session
                 */

                /**
                 * Constructs a new SessionOpened.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a SessionOpened.
                 * @implements ISessionOpened
                 * @constructor
                 * @param {kvorum.storage.v1.ISessionOpened=} [properties] Properties to set
                 */
                function SessionOpened(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * SessionOpened session.
                 * @member {number} session
                 * @memberof kvorum.storage.v1.SessionOpened
                 * @instance
                 */
                SessionOpened.prototype.session = 0;

                /**
                 * Encodes the specified SessionOpened message. Does not implicitly {@link kvorum.storage.v1.SessionOpened.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.SessionOpened
                 * @static
                 * @param {kvorum.storage.v1.ISessionOpened} message SessionOpened message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SessionOpened.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.session != null && Object.hasOwnProperty.call(message, "session"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.session);
                    return writer;
                };

                /**
                 * Decodes a SessionOpened message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.SessionOpened
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.SessionOpened} SessionOpened
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SessionOpened.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.SessionOpened();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.session = $number(reader.uint64());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return SessionOpened;
            })();

            v1.SessionClosed = (function() {

                /**
                 * Properties of a SessionClosed.
                 * @memberof kvorum.storage.v1
                 * @interface ISessionClosed
                 */

                /**
                 * Constructs a new SessionClosed.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a SessionClosed.
                 * @implements ISessionClosed
                 * @constructor
                 * @param {kvorum.storage.v1.ISessionClosed=} [properties] Properties to set
                 */
                function SessionClosed(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Encodes the specified SessionClosed message. Does not implicitly {@link kvorum.storage.v1.SessionClosed.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.SessionClosed
                 * @static
                 * @param {kvorum.storage.v1.ISessionClosed} message SessionClosed message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SessionClosed.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    return writer;
                };

                /**
                 * Decodes a SessionClosed message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.SessionClosed
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.SessionClosed} SessionClosed
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SessionClosed.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.SessionClosed();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return SessionClosed;
            })();

            v1.SessionsSwept = (function() {

                /**
                 * Properties of a SessionsSwept.
                 * @memberof kvorum.storage.v1
                 * @interface ISessionsSwept
                 * @property {number|null} [count] SessionsSwept count
                 */

                /**
                 * Constructs a new SessionsSwept.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a SessionsSwept.
                 * @implements ISessionsSwept
                 * @constructor
                 * @param {kvorum.storage.v1.ISessionsSwept=} [properties] Properties to set
                 */
                function SessionsSwept(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * SessionsSwept count.
                 * @member {number} count
                 * @memberof kvorum.storage.v1.SessionsSwept
                 * @instance
                 */
                SessionsSwept.prototype.count = 0;

                /**
                 * Encodes the specified SessionsSwept message. Does not implicitly {@link kvorum.storage.v1.SessionsSwept.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.SessionsSwept
                 * @static
                 * @param {kvorum.storage.v1.ISessionsSwept} message SessionsSwept message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SessionsSwept.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.count != null && Object.hasOwnProperty.call(message, "count"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.count);
                    return writer;
                };

                /**
                 * Decodes a SessionsSwept message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.SessionsSwept
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.SessionsSwept} SessionsSwept
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SessionsSwept.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.SessionsSwept();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.count = reader.uint32();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return SessionsSwept;
            })();

            v1.EntriesExpired = (function() {

                /**
                 * Properties of an EntriesExpired.
                 * @memberof kvorum.storage.v1
                 * @interface IEntriesExpired
                 * @property {number|null} [count] EntriesExpired count
                 */

                /**
                 * Constructs a new EntriesExpired.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents an EntriesExpired.
                 * @implements IEntriesExpired
                 * @constructor
                 * @param {kvorum.storage.v1.IEntriesExpired=} [properties] Properties to set
                 */
                function EntriesExpired(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * EntriesExpired count.
                 * @member {number} count
                 * @memberof kvorum.storage.v1.EntriesExpired
                 * @instance
                 */
                EntriesExpired.prototype.count = 0;

                /**
                 * Encodes the specified EntriesExpired message. Does not implicitly {@link kvorum.storage.v1.EntriesExpired.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.EntriesExpired
                 * @static
                 * @param {kvorum.storage.v1.IEntriesExpired} message EntriesExpired message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                EntriesExpired.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.count != null && Object.hasOwnProperty.call(message, "count"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.count);
                    return writer;
                };

                /**
                 * Decodes an EntriesExpired message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.EntriesExpired
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.EntriesExpired} EntriesExpired
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                EntriesExpired.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.EntriesExpired();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.count = reader.uint32();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return EntriesExpired;
            })();

            /**
             * SessionRefusal enum.
             * @name kvorum.storage.v1.SessionRefusal
             * @enum {number}
             * @property {number} SESSION_REFUSAL_UNSPECIFIED=0 SESSION_REFUSAL_UNSPECIFIED value
             * @property {number} SESSION_REFUSAL_EXPIRED=1 SESSION_REFUSAL_EXPIRED value
             * @property {number} SESSION_REFUSAL_STALE=2 SESSION_REFUSAL_STALE value
             * @property {number} SESSION_REFUSAL_REUSED=3 SESSION_REFUSAL_REUSED value
             * @property {number} SESSION_REFUSAL_AHEAD=4 SESSION_REFUSAL_AHEAD value
             */
            v1.SessionRefusal = (function() {
                const valuesById = {}, values = Object.create(valuesById);
                values[valuesById[0] = "SESSION_REFUSAL_UNSPECIFIED"] = 0;
                values[valuesById[1] = "SESSION_REFUSAL_EXPIRED"] = 1;
                values[valuesById[2] = "SESSION_REFUSAL_STALE"] = 2;
                values[valuesById[3] = "SESSION_REFUSAL_REUSED"] = 3;
                values[valuesById[4] = "SESSION_REFUSAL_AHEAD"] = 4;
                return values;
            })();

            v1.SessionRefused = (function() {

                /**
                 * Properties of a SessionRefused.
                 * @memberof kvorum.storage.v1
                 * @interface ISessionRefused
                 * @property {kvorum.storage.v1.SessionRefusal|null} [reason] SessionRefused reason
                 */

                /**
                 * Constructs a new SessionRefused.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a SessionRefused.
                 * @implements ISessionRefused
                 * @constructor
                 * @param {kvorum.storage.v1.ISessionRefused=} [properties] Properties to set
                 */
                function SessionRefused(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * SessionRefused reason.
                 * @member {kvorum.storage.v1.SessionRefusal} reason
                 * @memberof kvorum.storage.v1.SessionRefused
                 * @instance
                 */
                SessionRefused.prototype.reason = 0;

                /**
                 * Encodes the specified SessionRefused message. Does not implicitly {@link kvorum.storage.v1.SessionRefused.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.SessionRefused
                 * @static
                 * @param {kvorum.storage.v1.ISessionRefused} message SessionRefused message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SessionRefused.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.reason != null && Object.hasOwnProperty.call(message, "reason"))
                        writer.uint32(/* id 1, wireType 0 =*/8).int32(message.reason);
                    return writer;
                };

                /**
                 * Decodes a SessionRefused message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.SessionRefused
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.SessionRefused} SessionRefused
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SessionRefused.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.SessionRefused();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.reason = reader.int32();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return SessionRefused;
            })();

            v1.Committed = (function() {

                /**
                 * Properties of a Committed.
                 * @memberof kvorum.storage.v1
                 * @interface ICommitted
                 * @property {Uint8Array|null} [versionstamp] Committed versionstamp
                 * @property {Array.<kvorum.storage.v1.ICombinedValue>|null} [values] Committed values
                 */

                /**
                 * Constructs a new Committed.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a Committed.
                 * @implements ICommitted
                 * @constructor
                 * @param {kvorum.storage.v1.ICommitted=} [properties] Properties to set
                 */
                function Committed(properties) {
                    this.values = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Committed versionstamp.
                 * @member {Uint8Array} versionstamp
                 * @memberof kvorum.storage.v1.Committed
                 * @instance
                 */
                Committed.prototype.versionstamp = $util.newBuffer([]);

                /**
                 * Committed values.
                 * @member {Array.<kvorum.storage.v1.ICombinedValue>} values
                 * @memberof kvorum.storage.v1.Committed
                 * @instance
                 */
                Committed.prototype.values = $util.emptyArray;

                /**
                 * Encodes the specified Committed message. Does not implicitly {@link kvorum.storage.v1.Committed.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.Committed
                 * @static
                 * @param {kvorum.storage.v1.ICommitted} message Committed message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Committed.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.versionstamp != null && Object.hasOwnProperty.call(message, "versionstamp"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.versionstamp);
                    if (message.values != null && message.values.length)
                        for (let i = 0; i < message.values.length; ++i)
                            $root.kvorum.storage.v1.CombinedValue.encode(message.values[i], writer.uint32(/* id 80, wireType 2 =*/642).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a Committed message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.Committed
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.Committed} Committed
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Committed.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.Committed();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.versionstamp = reader.bytes();
                                break;
                            }
                        case 80: {
                                if (!(message.values && message.values.length))
                                    message.values = [];
                                message.values.push($root.kvorum.storage.v1.CombinedValue.decode(reader, reader.uint32(), undefined, long + 1));
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return Committed;
            })();

            v1.CombinedValue = (function() {

                /**
                 * Properties of a CombinedValue.
                 * @memberof kvorum.storage.v1
                 * @interface ICombinedValue
                 * @property {Uint8Array|null} [value] CombinedValue value
                 * @property {number|null} [encoding] CombinedValue encoding
                 */

                /**
                 * Constructs a new CombinedValue.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a CombinedValue.
                 * @implements ICombinedValue
                 * @constructor
                 * @param {kvorum.storage.v1.ICombinedValue=} [properties] Properties to set
                 */
                function CombinedValue(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * CombinedValue value.
                 * @member {Uint8Array} value
                 * @memberof kvorum.storage.v1.CombinedValue
                 * @instance
                 */
                CombinedValue.prototype.value = $util.newBuffer([]);

                /**
                 * CombinedValue encoding.
                 * @member {number} encoding
                 * @memberof kvorum.storage.v1.CombinedValue
                 * @instance
                 */
                CombinedValue.prototype.encoding = 0;

                /**
                 * Encodes the specified CombinedValue message. Does not implicitly {@link kvorum.storage.v1.CombinedValue.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.CombinedValue
                 * @static
                 * @param {kvorum.storage.v1.ICombinedValue} message CombinedValue message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                CombinedValue.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.value != null && Object.hasOwnProperty.call(message, "value"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.value);
                    if (message.encoding != null && Object.hasOwnProperty.call(message, "encoding"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.encoding);
                    return writer;
                };

                /**
                 * Decodes a CombinedValue message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.CombinedValue
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.CombinedValue} CombinedValue
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                CombinedValue.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.CombinedValue();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.value = reader.bytes();
                                break;
                            }
                        case 2: {
                                message.encoding = reader.uint32();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return CombinedValue;
            })();

            v1.Conflict = (function() {

                /**
                 * Properties of a Conflict.
                 * @memberof kvorum.storage.v1
                 * @interface IConflict
                 * @property {Array.<number>|null} [failedChecks] Conflict failedChecks
                 * @property {Array.<number>|null} [failedAcknowledgements] Conflict failedAcknowledgements
                 * @property {Array.<number>|null} [missingEntries] Conflict missingEntries
                 */

                /**
                 * Constructs a new Conflict.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a Conflict.
                 * @implements IConflict
                 * @constructor
                 * @param {kvorum.storage.v1.IConflict=} [properties] Properties to set
                 */
                function Conflict(properties) {
                    this.failedChecks = [];
                    this.failedAcknowledgements = [];
                    this.missingEntries = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Conflict failedChecks.
                 * @member {Array.<number>} failedChecks
                 * @memberof kvorum.storage.v1.Conflict
                 * @instance
                 */
                Conflict.prototype.failedChecks = $util.emptyArray;

                /**
                 * Conflict failedAcknowledgements.
                 * @member {Array.<number>} failedAcknowledgements
                 * @memberof kvorum.storage.v1.Conflict
                 * @instance
                 */
                Conflict.prototype.failedAcknowledgements = $util.emptyArray;

                /**
                 * Conflict missingEntries.
                 * @member {Array.<number>} missingEntries
                 * @memberof kvorum.storage.v1.Conflict
                 * @instance
                 */
                Conflict.prototype.missingEntries = $util.emptyArray;

                /**
                 * Encodes the specified Conflict message. Does not implicitly {@link kvorum.storage.v1.Conflict.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.Conflict
                 * @static
                 * @param {kvorum.storage.v1.IConflict} message Conflict message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Conflict.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.failedChecks != null && message.failedChecks.length) {
                        writer.uint32(/* id 1, wireType 2 =*/10).fork();
                        for (let i = 0; i < message.failedChecks.length; ++i)
                            writer.uint32(message.failedChecks[i]);
                        writer.ldelim();
                    }
                    if (message.failedAcknowledgements != null && message.failedAcknowledgements.length) {
                        writer.uint32(/* id 60, wireType 2 =*/482).fork();
                        for (let i = 0; i < message.failedAcknowledgements.length; ++i)
                            writer.uint32(message.failedAcknowledgements[i]);
                        writer.ldelim();
                    }
                    if (message.missingEntries != null && message.missingEntries.length) {
                        writer.uint32(/* id 100, wireType 2 =*/802).fork();
                        for (let i = 0; i < message.missingEntries.length; ++i)
                            writer.uint32(message.missingEntries[i]);
                        writer.ldelim();
                    }
                    return writer;
                };

                /**
                 * Decodes a Conflict message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.Conflict
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.Conflict} Conflict
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Conflict.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.Conflict();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.failedChecks && message.failedChecks.length))
                                    message.failedChecks = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.failedChecks.push(reader.uint32());
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.failedChecks.push(reader.uint32());
                                break;
                            }
                        case 60: {
                                if (!(message.failedAcknowledgements && message.failedAcknowledgements.length))
                                    message.failedAcknowledgements = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.failedAcknowledgements.push(reader.uint32());
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.failedAcknowledgements.push(reader.uint32());
                                break;
                            }
                        case 100: {
                                if (!(message.missingEntries && message.missingEntries.length))
                                    message.missingEntries = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.missingEntries.push(reader.uint32());
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.missingEntries.push(reader.uint32());
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return Conflict;
            })();

            v1.Rejected = (function() {

                /**
                 * Properties of a Rejected.
                 * @memberof kvorum.storage.v1
                 * @interface IRejected
                 * @property {string|null} [message] Rejected message
                 */

                /**
                 * Constructs a new Rejected.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a Rejected.
                 * @implements IRejected
                 * @constructor
                 * @param {kvorum.storage.v1.IRejected=} [properties] Properties to set
                 */
                function Rejected(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Rejected message.
                 * @member {string} message
                 * @memberof kvorum.storage.v1.Rejected
                 * @instance
                 */
                Rejected.prototype.message = "";

                /**
                 * Encodes the specified Rejected message. Does not implicitly {@link kvorum.storage.v1.Rejected.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.Rejected
                 * @static
                 * @param {kvorum.storage.v1.IRejected} message Rejected message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Rejected.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.message != null && Object.hasOwnProperty.call(message, "message"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.message);
                    return writer;
                };

                /**
                 * Decodes a Rejected message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.Rejected
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.Rejected} Rejected
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Rejected.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.Rejected();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.message = reader.string();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return Rejected;
            })();

            v1.CreateDatabase = (function() {

                /**
                 * Properties of a CreateDatabase.
                 * @memberof kvorum.storage.v1
                 * @interface ICreateDatabase
                 * @property {Uint8Array|null} [id] CreateDatabase id
                 * @property {string|null} [name] CreateDatabase name
                 */

                /**
                 * Constructs a new CreateDatabase.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a CreateDatabase.
                 * @implements ICreateDatabase
                 * @constructor
                 * @param {kvorum.storage.v1.ICreateDatabase=} [properties] Properties to set
                 */
                function CreateDatabase(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * CreateDatabase id.
                 * @member {Uint8Array} id
                 * @memberof kvorum.storage.v1.CreateDatabase
                 * @instance
                 */
                CreateDatabase.prototype.id = $util.newBuffer([]);

                /**
                 * CreateDatabase name.
                 * @member {string} name
                 * @memberof kvorum.storage.v1.CreateDatabase
                 * @instance
                 */
                CreateDatabase.prototype.name = "";

                /**
                 * Encodes the specified CreateDatabase message. Does not implicitly {@link kvorum.storage.v1.CreateDatabase.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.CreateDatabase
                 * @static
                 * @param {kvorum.storage.v1.ICreateDatabase} message CreateDatabase message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                CreateDatabase.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.id != null && Object.hasOwnProperty.call(message, "id"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.id);
                    if (message.name != null && Object.hasOwnProperty.call(message, "name"))
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.name);
                    return writer;
                };

                /**
                 * Decodes a CreateDatabase message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.CreateDatabase
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.CreateDatabase} CreateDatabase
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                CreateDatabase.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.CreateDatabase();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.id = reader.bytes();
                                break;
                            }
                        case 2: {
                                message.name = reader.string();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return CreateDatabase;
            })();

            v1.DropDatabase = (function() {

                /**
                 * Properties of a DropDatabase.
                 * @memberof kvorum.storage.v1
                 * @interface IDropDatabase
                 * @property {Uint8Array|null} [id] DropDatabase id
                 */

                /**
                 * Constructs a new DropDatabase.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a DropDatabase.
                 * @implements IDropDatabase
                 * @constructor
                 * @param {kvorum.storage.v1.IDropDatabase=} [properties] Properties to set
                 */
                function DropDatabase(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * DropDatabase id.
                 * @member {Uint8Array} id
                 * @memberof kvorum.storage.v1.DropDatabase
                 * @instance
                 */
                DropDatabase.prototype.id = $util.newBuffer([]);

                /**
                 * Encodes the specified DropDatabase message. Does not implicitly {@link kvorum.storage.v1.DropDatabase.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.DropDatabase
                 * @static
                 * @param {kvorum.storage.v1.IDropDatabase} message DropDatabase message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                DropDatabase.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.id != null && Object.hasOwnProperty.call(message, "id"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.id);
                    return writer;
                };

                /**
                 * Decodes a DropDatabase message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.DropDatabase
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.DropDatabase} DropDatabase
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                DropDatabase.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.DropDatabase();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.id = reader.bytes();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return DropDatabase;
            })();

            v1.ReplaceDatabase = (function() {

                /**
                 * Properties of a ReplaceDatabase.
                 * @memberof kvorum.storage.v1
                 * @interface IReplaceDatabase
                 * @property {Uint8Array|null} [id] ReplaceDatabase id
                 * @property {Uint8Array|null} [copyId] ReplaceDatabase copyId
                 * @property {Uint8Array|null} [keptId] ReplaceDatabase keptId
                 * @property {string|null} [keptName] ReplaceDatabase keptName
                 */

                /**
                 * Constructs a new ReplaceDatabase.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a ReplaceDatabase.
                 * @implements IReplaceDatabase
                 * @constructor
                 * @param {kvorum.storage.v1.IReplaceDatabase=} [properties] Properties to set
                 */
                function ReplaceDatabase(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ReplaceDatabase id.
                 * @member {Uint8Array} id
                 * @memberof kvorum.storage.v1.ReplaceDatabase
                 * @instance
                 */
                ReplaceDatabase.prototype.id = $util.newBuffer([]);

                /**
                 * ReplaceDatabase copyId.
                 * @member {Uint8Array} copyId
                 * @memberof kvorum.storage.v1.ReplaceDatabase
                 * @instance
                 */
                ReplaceDatabase.prototype.copyId = $util.newBuffer([]);

                /**
                 * ReplaceDatabase keptId.
                 * @member {Uint8Array} keptId
                 * @memberof kvorum.storage.v1.ReplaceDatabase
                 * @instance
                 */
                ReplaceDatabase.prototype.keptId = $util.newBuffer([]);

                /**
                 * ReplaceDatabase keptName.
                 * @member {string} keptName
                 * @memberof kvorum.storage.v1.ReplaceDatabase
                 * @instance
                 */
                ReplaceDatabase.prototype.keptName = "";

                /**
                 * Encodes the specified ReplaceDatabase message. Does not implicitly {@link kvorum.storage.v1.ReplaceDatabase.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.ReplaceDatabase
                 * @static
                 * @param {kvorum.storage.v1.IReplaceDatabase} message ReplaceDatabase message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ReplaceDatabase.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.id != null && Object.hasOwnProperty.call(message, "id"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.id);
                    if (message.copyId != null && Object.hasOwnProperty.call(message, "copyId"))
                        writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.copyId);
                    if (message.keptId != null && Object.hasOwnProperty.call(message, "keptId"))
                        writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.keptId);
                    if (message.keptName != null && Object.hasOwnProperty.call(message, "keptName"))
                        writer.uint32(/* id 4, wireType 2 =*/34).string(message.keptName);
                    return writer;
                };

                /**
                 * Decodes a ReplaceDatabase message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.ReplaceDatabase
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.ReplaceDatabase} ReplaceDatabase
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ReplaceDatabase.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.ReplaceDatabase();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.id = reader.bytes();
                                break;
                            }
                        case 2: {
                                message.copyId = reader.bytes();
                                break;
                            }
                        case 3: {
                                message.keptId = reader.bytes();
                                break;
                            }
                        case 4: {
                                message.keptName = reader.string();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return ReplaceDatabase;
            })();

            v1.ClearDatabase = (function() {

                /**
                 * Properties of a ClearDatabase.
                 * @memberof kvorum.storage.v1
                 * @interface IClearDatabase
                 * @property {number|null} [term] ClearDatabase term
                 * @property {number|null} [database] ClearDatabase database
                 * @property {Array.<Uint8Array>|null} [keys] ClearDatabase keys
                 * @property {boolean|null} [last] ClearDatabase last
                 */

                /**
                 * Constructs a new ClearDatabase.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a ClearDatabase.
                 * @implements IClearDatabase
                 * @constructor
                 * @param {kvorum.storage.v1.IClearDatabase=} [properties] Properties to set
                 */
                function ClearDatabase(properties) {
                    this.keys = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ClearDatabase term.
                 * @member {number} term
                 * @memberof kvorum.storage.v1.ClearDatabase
                 * @instance
                 */
                ClearDatabase.prototype.term = 0;

                /**
                 * ClearDatabase database.
                 * @member {number} database
                 * @memberof kvorum.storage.v1.ClearDatabase
                 * @instance
                 */
                ClearDatabase.prototype.database = 0;

                /**
                 * ClearDatabase keys.
                 * @member {Array.<Uint8Array>} keys
                 * @memberof kvorum.storage.v1.ClearDatabase
                 * @instance
                 */
                ClearDatabase.prototype.keys = $util.emptyArray;

                /**
                 * ClearDatabase last.
                 * @member {boolean} last
                 * @memberof kvorum.storage.v1.ClearDatabase
                 * @instance
                 */
                ClearDatabase.prototype.last = false;

                /**
                 * Encodes the specified ClearDatabase message. Does not implicitly {@link kvorum.storage.v1.ClearDatabase.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.ClearDatabase
                 * @static
                 * @param {kvorum.storage.v1.IClearDatabase} message ClearDatabase message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ClearDatabase.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.term != null && Object.hasOwnProperty.call(message, "term"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.database);
                    if (message.keys != null && message.keys.length)
                        for (let i = 0; i < message.keys.length; ++i)
                            writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.keys[i]);
                    if (message.last != null && Object.hasOwnProperty.call(message, "last"))
                        writer.uint32(/* id 4, wireType 0 =*/32).bool(message.last);
                    return writer;
                };

                /**
                 * Decodes a ClearDatabase message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.ClearDatabase
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.ClearDatabase} ClearDatabase
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ClearDatabase.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.ClearDatabase();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.term = $number(reader.uint64());
                                break;
                            }
                        case 2: {
                                message.database = reader.uint32();
                                break;
                            }
                        case 3: {
                                if (!(message.keys && message.keys.length))
                                    message.keys = [];
                                message.keys.push(reader.bytes());
                                break;
                            }
                        case 4: {
                                message.last = reader.bool();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return ClearDatabase;
            })();

            /**
             * TokenKind enum.
             * @name kvorum.storage.v1.TokenKind
             * @enum {number}
             * @property {number} TOKEN_KIND_UNSPECIFIED=0 TOKEN_KIND_UNSPECIFIED value
             * @property {number} TOKEN_KIND_ADMIN=1 TOKEN_KIND_ADMIN value
             * @property {number} TOKEN_KIND_FULL=2 TOKEN_KIND_FULL value
             * @property {number} TOKEN_KIND_READ_ONLY=3 TOKEN_KIND_READ_ONLY value
             */
            v1.TokenKind = (function() {
                const valuesById = {}, values = Object.create(valuesById);
                values[valuesById[0] = "TOKEN_KIND_UNSPECIFIED"] = 0;
                values[valuesById[1] = "TOKEN_KIND_ADMIN"] = 1;
                values[valuesById[2] = "TOKEN_KIND_FULL"] = 2;
                values[valuesById[3] = "TOKEN_KIND_READ_ONLY"] = 3;
                return values;
            })();

            v1.CreateToken = (function() {

                /**
                 * Properties of a CreateToken.
                 * @memberof kvorum.storage.v1
                 * @interface ICreateToken
                 * @property {Uint8Array|null} [id] CreateToken id
                 * @property {Uint8Array|null} [hash] CreateToken hash
                 * @property {kvorum.storage.v1.TokenKind|null} [kind] CreateToken kind
                 * @property {number|null} [database] CreateToken database
                 * @property {string|null} [label] CreateToken label
                 */

                /**
                 * Constructs a new CreateToken.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a CreateToken.
                 * @implements ICreateToken
                 * @constructor
                 * @param {kvorum.storage.v1.ICreateToken=} [properties] Properties to set
                 */
                function CreateToken(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * CreateToken id.
                 * @member {Uint8Array} id
                 * @memberof kvorum.storage.v1.CreateToken
                 * @instance
                 */
                CreateToken.prototype.id = $util.newBuffer([]);

                /**
                 * CreateToken hash.
                 * @member {Uint8Array} hash
                 * @memberof kvorum.storage.v1.CreateToken
                 * @instance
                 */
                CreateToken.prototype.hash = $util.newBuffer([]);

                /**
                 * CreateToken kind.
                 * @member {kvorum.storage.v1.TokenKind} kind
                 * @memberof kvorum.storage.v1.CreateToken
                 * @instance
                 */
                CreateToken.prototype.kind = 0;

                /**
                 * CreateToken database.
                 * @member {number} database
                 * @memberof kvorum.storage.v1.CreateToken
                 * @instance
                 */
                CreateToken.prototype.database = 0;

                /**
                 * CreateToken label.
                 * @member {string} label
                 * @memberof kvorum.storage.v1.CreateToken
                 * @instance
                 */
                CreateToken.prototype.label = "";

                /**
                 * Encodes the specified CreateToken message. Does not implicitly {@link kvorum.storage.v1.CreateToken.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.CreateToken
                 * @static
                 * @param {kvorum.storage.v1.ICreateToken} message CreateToken message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                CreateToken.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.id != null && Object.hasOwnProperty.call(message, "id"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.id);
                    if (message.hash != null && Object.hasOwnProperty.call(message, "hash"))
                        writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.hash);
                    if (message.kind != null && Object.hasOwnProperty.call(message, "kind"))
                        writer.uint32(/* id 3, wireType 0 =*/24).int32(message.kind);
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 4, wireType 0 =*/32).uint32(message.database);
                    if (message.label != null && Object.hasOwnProperty.call(message, "label"))
                        writer.uint32(/* id 5, wireType 2 =*/42).string(message.label);
                    return writer;
                };

                /**
                 * Decodes a CreateToken message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.CreateToken
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.CreateToken} CreateToken
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                CreateToken.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.CreateToken();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.id = reader.bytes();
                                break;
                            }
                        case 2: {
                                message.hash = reader.bytes();
                                break;
                            }
                        case 3: {
                                message.kind = reader.int32();
                                break;
                            }
                        case 4: {
                                message.database = reader.uint32();
                                break;
                            }
                        case 5: {
                                message.label = reader.string();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return CreateToken;
            })();

            v1.RevokeToken = (function() {

                /**
                 * Properties of a RevokeToken.
                 * @memberof kvorum.storage.v1
                 * @interface IRevokeToken
                 * @property {Uint8Array|null} [id] RevokeToken id
                 */

                /**
                 * Constructs a new RevokeToken.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a RevokeToken.
                 * @implements IRevokeToken
                 * @constructor
                 * @param {kvorum.storage.v1.IRevokeToken=} [properties] Properties to set
                 */
                function RevokeToken(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * RevokeToken id.
                 * @member {Uint8Array} id
                 * @memberof kvorum.storage.v1.RevokeToken
                 * @instance
                 */
                RevokeToken.prototype.id = $util.newBuffer([]);

                /**
                 * Encodes the specified RevokeToken message. Does not implicitly {@link kvorum.storage.v1.RevokeToken.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.RevokeToken
                 * @static
                 * @param {kvorum.storage.v1.IRevokeToken} message RevokeToken message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                RevokeToken.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.id != null && Object.hasOwnProperty.call(message, "id"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.id);
                    return writer;
                };

                /**
                 * Decodes a RevokeToken message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.RevokeToken
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.RevokeToken} RevokeToken
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                RevokeToken.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.RevokeToken();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.id = reader.bytes();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return RevokeToken;
            })();

            /**
             * CatalogOutcome enum.
             * @name kvorum.storage.v1.CatalogOutcome
             * @enum {number}
             * @property {number} CATALOG_OUTCOME_UNSPECIFIED=0 CATALOG_OUTCOME_UNSPECIFIED value
             * @property {number} CATALOG_OUTCOME_DONE=1 CATALOG_OUTCOME_DONE value
             * @property {number} CATALOG_OUTCOME_EXISTS=2 CATALOG_OUTCOME_EXISTS value
             * @property {number} CATALOG_OUTCOME_NOT_FOUND=3 CATALOG_OUTCOME_NOT_FOUND value
             * @property {number} CATALOG_OUTCOME_LIMIT=4 CATALOG_OUTCOME_LIMIT value
             */
            v1.CatalogOutcome = (function() {
                const valuesById = {}, values = Object.create(valuesById);
                values[valuesById[0] = "CATALOG_OUTCOME_UNSPECIFIED"] = 0;
                values[valuesById[1] = "CATALOG_OUTCOME_DONE"] = 1;
                values[valuesById[2] = "CATALOG_OUTCOME_EXISTS"] = 2;
                values[valuesById[3] = "CATALOG_OUTCOME_NOT_FOUND"] = 3;
                values[valuesById[4] = "CATALOG_OUTCOME_LIMIT"] = 4;
                return values;
            })();

            v1.CatalogResult = (function() {

                /**
                 * Properties of a CatalogResult.
                 * @memberof kvorum.storage.v1
                 * @interface ICatalogResult
                 * @property {kvorum.storage.v1.CatalogOutcome|null} [outcome] CatalogResult outcome
                 * @property {Uint8Array|null} [id] CatalogResult id
                 */

                /**
                 * Constructs a new CatalogResult.
                 * @memberof kvorum.storage.v1
                 * @classdesc Represents a CatalogResult.
                 * @implements ICatalogResult
                 * @constructor
                 * @param {kvorum.storage.v1.ICatalogResult=} [properties] Properties to set
                 */
                function CatalogResult(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * CatalogResult outcome.
                 * @member {kvorum.storage.v1.CatalogOutcome} outcome
                 * @memberof kvorum.storage.v1.CatalogResult
                 * @instance
                 */
                CatalogResult.prototype.outcome = 0;

                /**
                 * CatalogResult id.
                 * @member {Uint8Array} id
                 * @memberof kvorum.storage.v1.CatalogResult
                 * @instance
                 */
                CatalogResult.prototype.id = $util.newBuffer([]);

                /**
                 * Encodes the specified CatalogResult message. Does not implicitly {@link kvorum.storage.v1.CatalogResult.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.storage.v1.CatalogResult
                 * @static
                 * @param {kvorum.storage.v1.ICatalogResult} message CatalogResult message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                CatalogResult.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.outcome != null && Object.hasOwnProperty.call(message, "outcome"))
                        writer.uint32(/* id 1, wireType 0 =*/8).int32(message.outcome);
                    if (message.id != null && Object.hasOwnProperty.call(message, "id"))
                        writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.id);
                    return writer;
                };

                /**
                 * Decodes a CatalogResult message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.storage.v1.CatalogResult
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.storage.v1.CatalogResult} CatalogResult
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                CatalogResult.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.storage.v1.CatalogResult();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.outcome = reader.int32();
                                break;
                            }
                        case 2: {
                                message.id = reader.bytes();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return CatalogResult;
            })();

            return v1;
        })();

        return storage;
    })();

    return kvorum;
})();

export { $root as default };

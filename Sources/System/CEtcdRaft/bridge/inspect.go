package main

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"os"
)

// This file reads a log without opening it, and more strictly than etcd does. The checksum of a
// record covers neither its type nor its length, so a flipped bit there can turn one record into
// another or hide those that follow.

const (
	recordMetadata = 1
	recordEntry    = 2
	recordState    = 3
	recordSum      = 4
	recordSnapshot = 5

	frameOctets         = 8
	sectorOctets        = 512
	maximumRecordOctets = 10 << 20
)

var sums = crc32.MakeTable(crc32.Castagnoli)

// position is a place in a log: an entry's index and term.
type position struct{ index, term uint64 }

// found is what reading the log showed.
type found struct {
	metadata  []byte
	state     hardState
	snapshots []logSnapshot
	// The position that the remaining entries follow: the beginning, a leader's snapshot, or the
	// last entry of a removed segment, whose term is not known.
	base position
	// The terms of the remaining entries. A new leader may replace the last entries of a failed
	// one, even with entries of a lower term (Raft paper, figure 8).
	terms []uint64
	// The last entry that is known to have been synced, and whether the log still has it.
	marked    position
	hasMarked bool
	// A leader's snapshot beyond the commit index. It is valid only once a state or an entry shows
	// that it was installed; after a crash before that, the entries before it are still valid.
	waiting *logSnapshot
	// The last segment ends in an incomplete record.
	isTorn bool
	// Where the last complete record ends.
	segment string
	offset  int64

	sum uint32
}

func (f *found) write(w *writer) {
	w.blob(f.metadata)
	w.hardState(f.state)
	w.u64(f.last().index)
	w.u64(f.last().term)
	w.u64(f.base.index)
	// A marked entry up to the commit index cannot have been lost with the end of the log.
	w.flag(f.hasMarked || f.marked.index <= f.state.Commit)
	w.flag(f.isTorn)
	w.blob([]byte(f.segment))
	w.u64(uint64(f.offset))
	w.u32(uint32(len(f.snapshots)))
	for _, s := range f.snapshots {
		w.u64(s.Index)
		w.u64(s.Term)
	}
}

func (f *found) damaged(why string, values ...interface{}) error {
	return errDamaged{fmt.Sprintf("%s at byte %d: %s", f.segment, f.offset,
		fmt.Sprintf(why, values...))}
}

// last is the position at which the log ends.
func (f *found) last() position {
	if count := len(f.terms); count > 0 {
		return position{f.base.index + uint64(count), f.terms[count-1]}
	}
	return f.base
}

func (f *found) see(p position) { f.hasMarked = f.hasMarked || p == f.marked }

func inspect(directory string, marked position) (*found, error) {
	segments, err := segmentsOf(directory)
	if err != nil {
		return nil, err
	}
	if len(segments) == 0 {
		return nil, errDamaged{directory + ": no segment of the log is left"}
	}
	f := &found{marked: marked}
	for i, s := range segments {
		f.segment, f.offset = s.path, 0
		if i > 0 && s.sequence != segments[i-1].sequence+1 {
			return nil, f.damaged("the segment before this one is missing")
		}
		if err := f.read(s, i == 0, i == len(segments)-1); err != nil {
			return nil, err
		}
	}
	if f.metadata == nil {
		return nil, f.damaged("no record says whose log this is")
	}
	return f, nil
}

func (f *found) read(s segment, isFirst, isLast bool) error {
	file, err := os.Open(s.path)
	if err != nil {
		return err
	}
	defer file.Close()
	in := bufio.NewReaderSize(file, 64<<10)
	for count := 0; ; count++ {
		var frame [frameOctets]byte
		_, err := io.ReadFull(in, frame[:])
		if err == io.EOF || (err == nil && frame == [frameOctets]byte{}) {
			return nil // what follows was never written whole; the caller's mark tells otherwise
		}
		if err == io.ErrUnexpectedEOF {
			return f.torn(isLast, "the length of a record is cut off")
		}
		if err != nil {
			return err
		}
		record, padding := frameSize(int64(binary.LittleEndian.Uint64(frame[:])))
		if record <= 0 || record > maximumRecordOctets {
			return f.damaged("a record of %d bytes", record)
		}
		data := make([]byte, record+padding)
		if _, err := io.ReadFull(in, data); err == io.EOF || err == io.ErrUnexpectedEOF {
			return f.torn(isLast, "a record is cut off")
		} else if err != nil {
			return err
		}
		err = f.take(data[:record], count == 0, isFirst)
		if err != nil && isLast && hasEmptySector(data, f.offset+frameOctets) {
			return f.torn(true, "")
		}
		if err != nil {
			return err
		}
		f.offset += frameOctets + record + padding
	}
}

func (f *found) torn(isLast bool, why string) error {
	if !isLast {
		return f.damaged("%s", why)
	}
	f.isTorn = true
	return nil
}

// frameSize splits the length field as etcd writes it: the lower 56 bits are the record's length.
// If the highest bit is set, bits 56 to 58 are the number of padding octets.
func frameSize(field int64) (record, padding int64) {
	record = int64(uint64(field) &^ (uint64(0xff) << 56))
	if field < 0 {
		padding = (field >> 56) & 7
	}
	return record, padding
}

// hasEmptySector finds a sector that was never written: segments are filled with zeros at first.
func hasEmptySector(data []byte, offset int64) bool {
	for len(data) > 0 {
		size := int(sectorOctets - offset%sectorOctets)
		if size > len(data) {
			size = len(data)
		}
		isEmpty := true
		for _, octet := range data[:size] {
			isEmpty = isEmpty && octet == 0
		}
		if isEmpty {
			return true
		}
		data, offset = data[size:], offset+int64(size)
	}
	return false
}

func (f *found) take(data []byte, isFirstRecord, isFirstSegment bool) error {
	var r logRecord
	if err := r.Unmarshal(data); err != nil {
		return f.damaged("%v", err)
	}
	if r.Type == recordSum || isFirstRecord {
		if r.Type != recordSum || !isFirstRecord || (!isFirstSegment && r.Crc != f.sum) {
			return f.damaged("the check sum does not go on from the segment before")
		}
		f.sum = r.Crc
		return nil
	}
	f.sum = crc32.Update(f.sum, sums, r.Data)
	if f.sum != r.Crc {
		return f.damaged("check sum mismatch")
	}
	switch r.Type {
	case recordMetadata:
		if f.metadata != nil && string(f.metadata) != string(r.Data) {
			return f.damaged("it belongs to another log")
		}
		f.metadata = append([]byte{}, r.Data...)
		return nil
	case recordEntry:
		return f.takeEntry(r.Data)
	case recordState:
		return f.takeState(r.Data)
	case recordSnapshot:
		return f.takeSnapshot(r.Data)
	default:
		return f.damaged("a record of unknown type %d", r.Type)
	}
}

// isAll is false if the data has fields that the type does not know, as when an entry is read as a
// state.
func isAll(value interface{ Marshal() ([]byte, error) }, data []byte) bool {
	again, err := value.Marshal()
	return err == nil && bytes.Equal(again, data)
}

func (f *found) takeEntry(data []byte) error {
	var e entry
	if err := e.Unmarshal(data); err != nil {
		return f.damaged("%v", err)
	}
	isKnown := e.Type == entryNormal || (e.Type == entryConfChange && len(e.Data) > 0)
	if !isKnown || e.Index == 0 || e.Term == 0 || !isAll(&e, data) {
		return f.damaged("not an entry")
	}
	if s := f.waiting; s != nil && e.Index == s.Index+1 && e.Term >= s.Term {
		f.install()
	}
	f.waiting = nil
	if f.base == (position{}) && len(f.terms) == 0 {
		f.base.index = e.Index - 1
	}
	before := f.last()
	if e.Index <= f.base.index || e.Index <= f.state.Commit || e.Index > before.index+1 {
		return f.damaged("entry %d of term %d cannot come after %d of term %d, committed is %d",
			e.Index, e.Term, before.index, before.term, f.state.Commit)
	}
	// The replaced entries go first: the new entry's term is compared only with the one before it.
	f.terms = f.terms[:e.Index-f.base.index-1]
	if left := f.last(); e.Term < left.term {
		return f.damaged("entry %d of term %d does not follow %d of term %d",
			e.Index, e.Term, left.index, left.term)
	}
	f.terms = append(f.terms, e.Term)
	f.see(position{e.Index, e.Term})
	return nil
}

func (f *found) takeState(data []byte) error {
	var s hardState
	if err := s.Unmarshal(data); err != nil {
		return f.damaged("%v", err)
	}
	if s.Term == 0 || !isAll(&s, data) ||
		s.Term < f.state.Term || s.Commit < f.state.Commit {
		return f.damaged("not a state, or one of before")
	}
	f.state = s
	if f.waiting != nil && f.waiting.Index <= s.Commit {
		f.install()
	}
	return nil
}

func (f *found) takeSnapshot(data []byte) error {
	var s logSnapshot
	if err := s.Unmarshal(data); err != nil {
		return f.damaged("%v", err)
	}
	f.snapshots = append(f.snapshots, s)
	if s.Index > f.state.Commit {
		f.waiting = &s
	}
	return nil
}

// install replaces the entries by the snapshot that waits.
func (f *found) install() {
	f.base, f.terms = position{f.waiting.Index, f.waiting.Term}, nil
	f.see(f.base)
	f.waiting = nil
}

const (
	givenEntry    = 0
	givenState    = 1
	givenSnapshot = 2
)

// takeGiven checks a record of a log that is kept in memory.
func (f *found) takeGiven(r *reader) error {
	var octets []byte
	var err error
	switch kind := r.u8(); kind {
	case givenEntry:
		return f.takeEntry(r.blob())
	case givenState:
		state := r.hardState()
		if octets, err = state.Marshal(); err == nil {
			err = f.takeState(octets)
		}
	case givenSnapshot:
		snapshot := snapshotRecord(r.u64(), r.u64(), nil)
		if octets, err = snapshot.Marshal(); err == nil {
			err = f.takeSnapshot(octets)
		}
	default:
		err = fmt.Errorf("a record of unknown kind %d", kind)
	}
	return err
}
